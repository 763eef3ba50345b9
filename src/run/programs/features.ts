/**
 * The features of a program's run: its protocol events, kinds of log line, disk operations and
 * assertions, each with the states of the cluster in which it occurred.
 */

import type { Trigger } from '#nemesis/schedule/trigger';
import type { Feature } from '../../sim/feature.ts';
import { mixName } from '../../sim/mix.ts';
import type { NodeEvent } from '../../sim/runtime/kernel/simulation.ts';
import { templateOf } from '../triggers/log-template.ts';
import { ClusterState, type Topology } from './cluster-state.ts';

/** A program may log text that no mask covers, such as random words. */
const maxLabels = 300;
const maxFeatures = 3000;

/** An idle cluster takes about this long to cost as much as one event of a busy one, ms. */
const idleMsPerEvent = 20;

interface Seen {
  readonly on: Trigger;
  readonly views: Set<string>;
}

export class ProgramFeatures {
  readonly found: Feature[] = [];
  readonly state = new ClusterState();
  readonly #topology: Topology;
  /** By label. */
  readonly #seen = new Map<string, Seen>();
  /** By node: its latest label. */
  readonly #previous = new Map<string, string>();
  /** Unlike the events of the timeline, these are the same in a branch. */
  #events = 0;

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  /** An event is a feature as such, with the event before it, and with each view of the state. */
  add({ node, source, text }: NodeEvent, ms: number): void {
    this.#events += 1;
    if (source === 'disk') this.state.disk(node, text);
    const template = source === 'log' ? templateOf(text) : undefined;
    if (source === 'log' && template === undefined) return;
    const label = `${source} ${template?.text ?? text}`;
    let seen = this.#seen.get(label);
    if (seen === undefined) {
      if (source === 'log' && this.#seen.size >= maxLabels) return;
      seen = { on: { [source]: template?.pattern() ?? text }, views: new Set() };
      this.#seen.set(label, seen);
    }
    const views =
      this.found.length < maxFeatures
        ? [this.#previous.get(node) ?? '', ...this.state.viewsOf(node, this.#topology)]
        : [];
    for (const view of ['', ...views]) {
      if (seen.views.has(view)) continue;
      seen.views.add(view);
      const cost = this.#events + Math.round(ms / idleMsPerEvent);
      const context = view === '' ? 0 : mixName(0, view) || 1;
      this.found.push({ label, context, ms, cost, node, on: seen.on });
    }
    this.#previous.set(node, label);
  }
}
