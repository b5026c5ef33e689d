import { decodeClientMessage } from '@lic/protocol';
import { expect, it } from 'vitest';
import { firstCheckout, floodKinds, hello, randomText } from './kinds.ts';

it('floods with valid messages, unless the name of the flood says otherwise', { tags: 'slow' }, () => {
  const session = randomText(16);
  const isValid = (frame: Buffer): boolean => {
    try {
      return Boolean(decodeClientMessage(frame.toString('utf8', 5)));
    } catch {
      return false;
    }
  };
  const invalid = floodKinds.filter(
    ({ greetings = () => [hello()], message = () => hello() }) =>
      ![...greetings(), firstCheckout(session), message(7, session)].every(isValid),
  );
  expect(invalid.map(({ name }) => name)).toEqual([
    'WebSocket pongs',
    'tcp pings',
    'empty messages',
    'messages of 16 MB',
    'HTTP requests on many connections',
    'pipelined HTTP requests',
    'connections that send nonsense',
  ]);
});
