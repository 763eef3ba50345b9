/** All system calls on descriptors, files and sockets. */

import type { CallTable } from '../call.ts';
import { attributeCalls } from '../files/attribute-calls.ts';
import { inotifyCalls } from '../files/inotify.ts';
import { lockCalls } from '../files/lock-calls.ts';
import { mappingCalls } from '../files/mapping-calls.ts';
import { nameCalls } from '../files/name-calls.ts';
import { openCalls } from '../files/open-calls.ts';
import { sizeCalls } from '../files/size-calls.ts';
import { statusCalls } from '../files/status-calls.ts';
import { syncCalls } from '../files/sync-calls.ts';
import { messageCalls } from '../sockets/message-calls.ts';
import { optionCalls } from '../sockets/option-calls.ts';
import { socketCalls } from '../sockets/socket-calls.ts';
import { controlCalls } from './control-calls.ts';
import { copyCalls } from './copy-calls.ts';
import { epollCalls } from './epoll.ts';
import { eventfdCalls } from './eventfd.ts';
import { pipeCalls } from './pipe.ts';
import { pollCalls } from './poll-calls.ts';
import { signalfdCalls } from './signalfd.ts';
import { timerfdCalls } from './timerfd.ts';
import { transferCalls } from './transfer-calls.ts';

export const ioCalls: CallTable = {
  ...attributeCalls,
  ...inotifyCalls,
  ...lockCalls,
  ...mappingCalls,
  ...nameCalls,
  ...openCalls,
  ...sizeCalls,
  ...statusCalls,
  ...syncCalls,
  ...messageCalls,
  ...optionCalls,
  ...socketCalls,
  ...controlCalls,
  ...copyCalls,
  ...pollCalls,
  ...transferCalls,
  ...epollCalls,
  ...eventfdCalls,
  ...pipeCalls,
  ...signalfdCalls,
  ...timerfdCalls,
};
