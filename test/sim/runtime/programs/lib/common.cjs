exports.__esModule = true;
exports.default = 'inner default';
exports.named = require('./data.json').answer;
exports.load = (name) => import(`./${name}.mjs`);
exports.counter = () => require('./counter.mjs').count;
exports.isMain = require.main === module;
