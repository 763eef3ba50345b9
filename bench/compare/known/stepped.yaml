name: known-stepped
stepped: { module: ./stepped.js, tickMs: 10 }
options: { latencyMs: 80, outageMs: 600 }
