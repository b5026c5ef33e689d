import {
  type ConsensusContext,
  errorCode,
  type PeerId,
  type PeerLink,
  type PeerNetwork,
  sharedIncarnation,
} from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { ListMachine } from '@lic/testkit';
import { etcd } from '../etcd.ts';
import type { EtcdOptions } from '../options.ts';
import { testLogger, testTiming } from './test-context.ts';

/** The options of the process, as JSON in its first argument. */
export interface EngineStart {
  readonly id: PeerId;
  readonly peers: readonly PeerId[];
  readonly options: EtcdOptions;
}

/** Messages to the process. Frames are base64. */
export type ToEngine =
  | { readonly kind: 'link'; readonly peer: PeerId }
  | { readonly kind: 'lost'; readonly peer: PeerId }
  | { readonly kind: 'frame'; readonly peer: PeerId; readonly frame: string }
  | { readonly kind: 'propose'; readonly request: number; readonly text: string }
  | { readonly kind: 'count'; readonly request: number }
  | { readonly kind: 'list'; readonly request: number };

/** Messages from the process. */
export type FromEngine =
  | { readonly kind: 'frame'; readonly peer: PeerId; readonly frame: string }
  | { readonly kind: 'gained'; readonly term: number }
  | { readonly kind: 'status'; readonly state: string; readonly leader: PeerId | null; readonly trouble: string | null }
  | { readonly kind: 'answer'; readonly request: number; readonly value: unknown }
  | { readonly kind: 'refusal'; readonly request: number; readonly code: string };

/**
 * One engine as a process of its own, so that it can be killed and paused. Its links run through the process that
 * started it.
 */
const start = JSON.parse(process.argv[2] ?? '') as EngineStart;
const say = (message: FromEngine) => process.send?.(message);
const receivers = new Map<PeerId, (frame: Uint8Array) => void>();
let onLink: ((link: PeerLink) => void) | undefined;
const onLost: ((peer: PeerId) => void)[] = [];

const linkTo = (peer: PeerId): PeerLink => ({
  peer,
  bootId: '1',
  send: (frame) => say({ kind: 'frame', peer, frame: Buffer.from(frame).toString('base64') }) ?? false,
  drained: async () => {},
  onFrame: (receiver) => void receivers.set(peer, receiver),
  onClose: () => {},
});
const network: PeerNetwork = {
  self: start.id,
  peers: () => start.peers.filter((id) => id !== start.id),
  channel: () => ({
    onLink: (listener) => {
      onLink = listener;
    },
  }),
  onLost: (listener) => onLost.push(listener),
};
const context: ConsensusContext = {
  runtime,
  logger: testLogger(start.id),
  network,
  self: { id: start.id, incarnation: sharedIncarnation },
  formation: { instance: 'test', members: start.peers.map((each) => ({ id: each, incarnation: sharedIncarnation })) },
  timing: testTiming,
  rankOf: (member) => start.peers.indexOf(member),
};
const consensus = etcd(start.options).create<string>(context);
const machine = new ListMachine();
consensus.on({
  onControlGained: (term) => say({ kind: 'gained', term }),
  onChange: ({ state, leader, trouble }) => say({ kind: 'status', state, leader, trouble }),
});

process.on('message', (message: ToEngine) => {
  const answer = (promise: Promise<unknown>, request: number) =>
    promise.then(
      (value) => say({ kind: 'answer', request, value }),
      (error: unknown) => say({ kind: 'refusal', request, code: errorCode(error) }),
    );
  if (message.kind === 'link') onLink?.(linkTo(message.peer));
  else if (message.kind === 'lost') for (const listener of onLost) listener(message.peer);
  else if (message.kind === 'frame') receivers.get(message.peer)?.(Buffer.from(message.frame, 'base64'));
  else if (message.kind === 'propose') void answer(consensus.propose(Buffer.from(message.text)), message.request);
  else if (message.kind === 'count')
    void answer(
      consensus.readBarrier().then(() => machine.list.length),
      message.request,
    );
  else void answer(Promise.resolve(machine.list.map((text, at) => `${machine.indexes[at]} ${text}`)), message.request);
});
await consensus.start(machine);
