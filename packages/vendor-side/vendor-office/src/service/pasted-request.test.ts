import { describe, expect, it } from 'vitest';
import { requestOf } from '../testing/sales-office.ts';
import { pastedRequest } from './pasted-request.ts';

const key = 'ABCDE-FGHJK-MNPQR-STVWX-YZ012';
const desktop = requestOf(key, 'pc');
const server = { licSetup: 1, key, servers: ['tls://[::1]:7411'], rank: 1, proof: 'a-b_'.repeat(22) };

const broken = (text: string): string => text.replace(/.{72}/g, '$&\r\n');
const curly = (text: string): string => text.replace(/"([^"]*)"/g, '“$1”');
const mails: Record<string, (text: string) => string> = {
  'a greeting': (text) => `Hello {name},\n\nit says "this":\n${text}\n\nRegards :-}`,
  'broken lines': broken,
  'curly quotes': curly,
  'French quotes': (text) => text.replace(/"([^"]*)"/g, '«\u00a0$1\u00a0»'),
  'no-break spaces': (text) => `\u00a0${text.replaceAll(' ', '\u00a0')}`,
  'a reply that repeats it': (text) => `${text}\n${broken(curly(text)).replace(/^/gm, '> > ')}`,
};

describe.each([
  ['a desktop', desktop, JSON.stringify(desktop)],
  ['a server', server, JSON.stringify(server, null, 2)],
])('the request of %s', (_, request, text) => {
  it.each(Object.entries(mails))('is read despite %s', (_name, mail) => {
    expect(pastedRequest(mail(text))).toEqual(request);
  });

  it('is refused with advice if it is cut off, or is one of several', () => {
    expect(() => pastedRequest(text.slice(0, -5))).toThrow('attachment');
    expect(() => pastedRequest(text + text.replace('ABCDE', 'EDCBA'))).toThrow('one at a time');
  });
});
