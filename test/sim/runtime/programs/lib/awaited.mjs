export * from './cycle.mjs';
export let state = 'loading';
await new Promise((done) => setTimeout(done, 5));
state = 'loaded';
export default { here: new Error().stack.split('\n')[1].replace(/^.*\/|\)$/g, '') };
