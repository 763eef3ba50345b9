import 'dissent/async-node';
