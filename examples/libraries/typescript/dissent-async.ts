export * from 'dissent/async-node';
