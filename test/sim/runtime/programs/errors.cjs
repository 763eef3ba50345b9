process.once('uncaughtException', (error, origin) => console.log(origin, error.message));
process.once('unhandledRejection', (error) => console.log('rejection', error.message));
setTimeout(() => {
  process.nextTick(() => {
    throw new Error('from a tick');
  });
  setTimeout(() => {
    Promise.reject(new Error('ignored'));
    setTimeout(async () => {
      setTimeout(() => console.log('never'), 50);
      throw new Error('fatal');
    }, 5);
  }, 5);
}, 1);
