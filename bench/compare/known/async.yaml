name: known-async
stepped: { module: ./async.js }
options: { latencyMs: 80, outageMs: 600 }
