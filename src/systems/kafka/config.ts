/** The configuration of a node that is both a broker and a KRaft controller. */

import { type Address, type At, settingsOf } from '../../adapter/system.ts';
import { majorityOf } from './cluster.ts';

/** Kafka's defaults are 9 s, 2 s and 30 s, which would outlast most faults. */
export const timeouts = {
  'broker.session.timeout.ms': 3000,
  'broker.heartbeat.interval.ms': 500,
  'replica.lag.time.max.ms': 4000,
};

/** Several nodes share one machine. */
const footprint = {
  'num.network.threads': 1,
  'num.io.threads': 4,
  'background.threads': 2,
  'group.coordinator.threads': 1,
  'log.cleaner.dedupe.buffer.size': 2 << 20,
  'log.index.size.max.bytes': 64 << 10,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
};

const hostAndPort = (address: Address | undefined): string => `${address?.host}:${address?.port}`;

/** A properties file is read as Latin-1. */
const escaped = (value: unknown): string =>
  String(value).replace(/\\|[^ -~]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);

const lines = (properties: object): string =>
  Object.entries(properties)
    .map(([name, value]) => `${name}=${escaped(value)}\n`)
    .join('');

export function serverProperties(at: At, all: readonly At[]): string {
  const { listen, options } = at;
  const advertised = `CLIENT://${hostAndPort(listen.client)},BROKER://${hostAndPort(listen['broker'])}`;
  return lines({
    'process.roles': 'broker,controller',
    'node.id': at.number,
    'controller.quorum.voters': all.map((one) => `${one.number}@${hostAndPort(one.listen.peer)}`),
    listeners: `${advertised},CONTROLLER://${hostAndPort(listen.peer)}`,
    'advertised.listeners': advertised,
    'listener.security.protocol.map': 'CLIENT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'BROKER',
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': `${at.dir}/log`,
    'auto.create.topics.enable': false,
    'offsets.topic.replication.factor': all.length,
    'transaction.state.log.replication.factor': all.length,
    'transaction.state.log.min.isr': majorityOf(all.length),
    'min.insync.replicas': majorityOf(all.length),
    ...(options['fsync'] === true && { 'log.flush.interval.messages': 1 }),
    // The largest `valueSize`.
    'message.max.bytes': 17_000_000,
    'group.initial.rebalance.delay.ms': 0,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
    // By default a broker exits if it starts during a partition that lasts a minute.
    'initial.broker.registration.timeout.ms': 2 ** 31 - 1,
    ...timeouts,
    ...footprint,
    ...settingsOf(options),
  });
}

export const timestampFormat = "yyyy-MM-dd'T'HH:mm:ss.SSSXXX";

/** For Apache's distribution, whose jars log through Log4j. */
export const log4jProperties = lines({
  'appender.out.type': 'Console',
  'appender.out.name': 'out',
  'appender.out.layout.type': 'PatternLayout',
  'appender.out.layout.pattern': `%d{${timestampFormat}} %p %c{1} - %m%n`,
  'rootLogger.level': 'INFO',
  'rootLogger.appenderRef.out.ref': 'out',
});
