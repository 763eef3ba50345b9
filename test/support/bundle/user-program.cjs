// A preload for `NODE_OPTIONS`: TypeScript programs that import the package get the bundle.
const id = process.env.DISSENT_TEST_BUNDLE;
if (id && process.argv[1]?.endsWith('.ts')) {
  const folder = `${__dirname}/../../../.cache/bundles/${id}/`;
  const { redirect } = require(`${folder}test/support/bundle/launch.js`);
  redirect('entries', require('node:url').pathToFileURL(folder));
}
