import { expect, it } from 'vitest';
import type { RaftInput } from '../core/inputs.ts';
import type { Message } from '../core/messages.ts';
import { InputLog } from './input-log.ts';

const data = Buffer.from('secret');
const meta = { index: 9, term: 3, config: data };
const reply = { term: 2, incarnation: 'b-1' };
const fromB = (message: Message): RaftInput => ({ kind: 'message', from: 'b', message });
const entries = [{ index: 5, term: 2, kind: 'command' as const, data }];
const append = fromB({ type: 'append', term: 2, prevIndex: 4, prevTerm: 1, commit: 3, probe: false, entries });

it('keeps the newest 64 inputs, the oldest first, and nothing of earlier ones', () => {
  const inputs = new InputLog();
  for (let each = 1; each <= 36; each += 1) inputs.note(append, each);
  for (let each = 37; each <= 100; each += 1) inputs.noteCall('propose', each);
  expect(inputs.lines()).toEqual(Array.from({ length: 64 }, (_, at) => `${37 + at} ms, propose`));
});

it('describes each input without its payload', () => {
  const described: [RaftInput, string][] = [
    [append, 'append, peer b, term 2, at 4, with 1'],
    [fromB({ type: 'appendReply', ...reply, match: 5 }), 'appendReply, peer b, term 2, at 5'],
    [fromB({ type: 'roundReply', ...reply, round: 7 }), 'roundReply, peer b, term 2, at 7'],
    [
      fromB({ type: 'voteReply', ...reply, asked: 2, granted: true, leader: null }),
      'voteReply granted, peer b, term 2',
    ],
    [
      fromB({ type: 'voteReply', ...reply, asked: 2, granted: false, leader: 'c' }),
      'voteReply refused, peer b, term 2',
    ],
    [fromB({ type: 'timeoutNow', term: 2 }), 'timeoutNow, peer b, term 2'],
    [
      fromB({ type: 'snapshot', term: 3, meta, sequence: 2, checksum: null, data }),
      'snapshot, peer b, term 3, at 9, with 2',
    ],
    [{ kind: 'stored', id: 4 }, 'stored, at 4'],
    [{ kind: 'applied', index: 5 }, 'applied, at 5'],
    [{ kind: 'link', peer: 'c', up: true }, 'link up, peer c'],
    [{ kind: 'link', peer: 'c', up: false }, 'link down, peer c'],
    [{ kind: 'peerLost', peer: 'c' }, 'peerLost, peer c'],
    [{ kind: 'transfer', to: 'c' }, 'transfer, peer c'],
    [{ kind: 'snapshotSent', to: 'c', index: 9 }, 'snapshotSent, peer c, at 9'],
    [{ kind: 'snapshotSaved', meta }, 'snapshotSaved, term 3, at 9'],
    [{ kind: 'compact', through: 8 }, 'compact, at 8'],
    [{ kind: 'disk', state: 'full' }, 'disk full'],
    [{ kind: 'mute', reason: 'damaged' }, 'mute damaged'],
  ];
  const inputs = new InputLog();
  for (const [input] of described) inputs.note(input, 1.4);
  expect(inputs.lines()).toEqual(described.map(([, line]) => `1 ms, ${line}`));
});
