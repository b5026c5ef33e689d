import { type LogEntry, type PeerLink, silentLogger } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { describe, expect, it } from 'vitest';
import type { Append, Message } from '../core/messages.ts';
import { decodeMessage, encodeMessage } from '../wire/codec.ts';
import { consensusChannel, PeerLinks } from './peer-links.ts';
import { watchedTriad } from './triad.test.fixture.ts';

const entry = (index: number, text: string): LogEntry => ({ index, term: 1, kind: 'command', data: Buffer.from(text) });
const first = entry(8, 'first');
const append: Append = {
  type: 'append',
  term: 2,
  prevIndex: 7,
  prevTerm: 1,
  commit: 6,
  probe: false,
  entries: [first],
};
const newerTerm: Message = { type: 'newerTerm', term: 3 };

/** The links of server `a`, on a network that delivers synchronously, and what its peer `b` receives. */
function setUp() {
  const hub = new MemoryPeerHub({ schedule: (deliver) => deliver() });
  const told: string[] = [];
  const messages: Message[] = [];
  const links = new PeerLinks(silentLogger, {
    onMessage: (_, message) => messages.push(message),
    onReport: () => {},
    onLink: (peer, up) => told.push(`${peer} ${up ? 'up' : 'down'}`),
    onCongestion: (peer, on) => told.push(`${peer} ${on ? 'congested' : 'flows'}`),
    onLost: (peer) => told.push(`${peer} lost`),
  });
  links.start(hub.join('a'));
  const atB: Message[] = [];
  hub
    .join('b')
    .channel(consensusChannel)
    .onLink((link) => link.onFrame((frame) => atB.push(decodeMessage(frame))));
  return { hub, links, told, messages, atB };
}

/** Puts a link above its high-water mark, until the returned function is called. */
function congest(link: PeerLink): () => Promise<void> {
  const send = link.send.bind(link);
  let drain = (): void => {};
  const drained = new Promise<void>((resolve) => {
    drain = resolve;
  });
  link.drained = () => drained;
  link.send = (frame) => {
    send(frame);
    return false;
  };
  return () => {
    link.send = send;
    drain();
    return drained;
  };
}

describe('an append', () => {
  const empty = { ...append, entries: [] };
  it.each<[string, Append, Partial<Append>]>([
    ['term', append, { term: 3 }],
    ['position', empty, { prevIndex: 8 }],
    ['commit index', append, { commit: 7 }],
    ['request for a reply', append, { probe: true }],
    ['number of entries', append, { entries: [first, entry(9, 'second')] }],
    ['entry', append, { entries: [entry(8, 'other')] }],
    ['nothing', append, {}],
  ])('arrives as it was sent if it differs from the previous one in: %s', (_, previous, change) => {
    const { links, atB } = setUp();
    const next = { ...previous, ...change };
    links.send('b', previous);
    links.send('b', next);
    expect(atB).toEqual([previous, next]);
  });

  it('does not keep the read buffer in which it has arrived', () => {
    const { hub, messages } = setUp();
    const frame = encodeMessage(append);
    const readBuffer = new Uint8Array(1_000);
    readBuffer.set(frame);
    hub.inject('b', 'a', readBuffer.subarray(0, frame.length));
    readBuffer.fill(0);
    expect(messages).toEqual([append]);
  });
});

describe('a link', () => {
  it('is reported when it opens and closes', () => {
    const { hub, links, told } = setUp();
    hub.close('a', 'b');
    expect(links.linkTo('b')).toBeUndefined();
    hub.open('a', 'b');
    expect(told).toEqual(['b up', 'b down', 'b lost', 'b up']);
  });

  it('that is replaced is reported as closed first, and its last messages are dropped', () => {
    const { hub, links, told, messages, atB } = setUp();
    const older = links.linkTo('b')!;
    // The older link stays open for now.
    const channel = hub.join('b').channel(consensusChannel);
    expect(links.linkTo('b')).not.toBe(older);
    hub.inject('b', 'a', encodeMessage(append));
    channel.onLink((link) => link.send(encodeMessage(newerTerm)));
    links.send('b', newerTerm);
    expect(told).toEqual(['b up', 'b down', 'b up']);
    expect([messages, atB]).toEqual([[newerTerm], []]);
  });

  it('is congested from an append above its high-water mark until it has drained', async () => {
    const { links, told } = setUp();
    links.send('b', append);
    const drain = congest(links.linkTo('b')!);
    links.send('b', newerTerm);
    expect(told).toEqual(['b up']);
    links.send('b', append);
    expect(told).toEqual(['b up', 'b congested']);
    await drain();
    expect(told).toEqual(['b up', 'b congested', 'b flows']);
  });

  it('stays congested when the link that it has replaced drains', async () => {
    const { hub, links, told } = setUp();
    const drainOlder = congest(links.linkTo('b')!);
    links.send('b', append);
    hub.open('a', 'b');
    congest(links.linkTo('b')!);
    links.send('b', append);
    await drainOlder();
    expect(told.at(-1)).toBe('b congested');
  });

  it('that is congested gets no further entries from the leader until it has drained', async () => {
    const { triad, a, c, links } = await watchedTriad();
    const drain = congest(links.get('a>c')!);
    for (const text of ['one', 'two', 'three']) await triad.propose(a, text);
    await triad.run(200);
    expect(c.machine.list).toEqual(['one']);
    await drain();
    await triad.until(() => c.machine.list.length === 3, 50);
  });
});

describe('after stop', () => {
  it('nothing is sent, received or reported, also on new links', () => {
    const { hub, links, told, messages, atB } = setUp();
    links.stop();
    for (let each = 0; each < 2; each += 1) {
      links.send('b', newerTerm);
      hub.inject('b', 'a', encodeMessage(newerTerm));
      hub.open('a', 'b');
    }
    hub.kill('b');
    expect([told, messages, atB]).toEqual([['b up'], [], []]);
  });
});
