/** Nodes whose messages a test writes. */

import assert from 'node:assert/strict';
import { checkEvents } from '#checkers/invariants/check-events';
import { ruleNames } from '#checkers/invariants/leads';
import { logMonitor } from '#checkers/invariants/log-monitor';
import { patternsOf } from '#src/system-kind/events/patterns';
import { EventRecorder } from '#src/system-kind/events/recorder';
import { eventProblems } from '#src/system-kind/events/schema';
import { inferredMappings } from '#src/system-kind/messages/inferred';
import { mappedIn } from '#src/system-kind/messages/mapping';

/** Every rule is confirmed by default, so that a violation is an anomaly. */
export function scriptedCluster(declared, size = 3) {
  const { skipRules, confirmedRules = ruleNames, stateless, pairing, toleratesMinority } = declared;
  const messages = JSON.parse(JSON.stringify(declared.messages));
  assert.deepEqual(eventProblems({ messages, skipRules, stateless, pairing }), []);
  const events = [];
  let timeNs = 0;
  const recorder = new EventRecorder({
    patterns: patternsOf(declared),
    mapped: declared.isInferred ? inferredMappings(declared) : mappedIn(declared),
    reported: declared.reported,
    skipRules,
    confirmedRules,
    toleratesMinority,
    persistMs: 1000,
    nowNs: () => timeNs,
    openTrace: (node, incarnation) => ({
      event: (fields) => events.push({ node, incarnation, seq: events.length, timeNs, ...fields }),
      close: () => undefined,
    }),
  });
  const sink = recorder.readMessages();
  const nodes = Array.from({ length: size }, (_, i) => `n${i + 1}`);
  for (const node of nodes) recorder.started(node);
  /** Leaves the message in flight. */
  function post(from, to, label, fields, more = {}) {
    timeNs += 1e6;
    return sink({ from, to, label, fields, ...more });
  }
  /** Delivers the message, and returns a function that responds to it. */
  function send(from, to, label, fields) {
    const request = post(from, to, label, fields);
    request.arrive('now');
    return (response, isLost = false) => {
      const receipt = post(to, from, 'reply', response, { request });
      if (!isLost) receipt.arrive('now');
    };
  }
  function result(undecoded = []) {
    recorder.endMessages(undecoded);
    return checkEvents(
      events,
      logMonitor([], 0, () => 'none'),
      Infinity,
    );
  }
  return { nodes, post, send, recorder, result, events };
}

/** With `isBug`, the scenario violates this rule and nothing else. Without, it violates nothing. */
export function contrastFor(rule: string, create) {
  return (title: string, scenario, ...options) =>
    it(title, () => {
      const violated = [false, true].map((isBug) => {
        const cluster = create(...options);
        scenario(cluster, isBug);
        return (cluster.result().anomalies ?? []).map(({ name }) => name);
      });
      assert.deepEqual(violated, [[], [rule]]);
    });
}
