import { ed25519Scheme, signLicense } from '@lic/core';
import { isLicError } from '@lic/interfaces';
import { orError } from '../../errors/errors.ts';
import { checkLicenses } from '../../node/sources/check-licenses.ts';
import { parseSetting } from '../../node/sources/setting.ts';

export const settingCases = [
  ' # nothing, /a.lic',
  'lic1 lic2:7000; 7001@lic3:@lic4',
  'tls://lic1/ lic2/',
  'lic1/ lic2',
  '/opt/acme/my licenses , lic1\r\n./a.lic # bought in May',
  '"C:\\Program Files\\Acme\\a.lic";C:/acme;\\\\files\\licenses',
  '., .., /, licenses/Köln.json',
  'no-such-file.lic',
  '/a.lic, lic1:99999',
  '"/opt/C# tools/licenses", lic1 # "/b.lic"',
  'lic1; "C:\\OneDrive - Example, Inc\\a.lic" ;"./a;b.lic"# bought in May',
  '/opt/no such, lic1',
  '/opt/no such C# tools/a.lic',
  '"lic1", "lic2 lic3"',
  '"lic1, lic2"',
  '"/a,lic1\n/b"',
  '/a"b, /c"d',
  '~/licenses/a.lic, ~\\a.lic',
  'lic1 # the primary\rlic2',
].map((text) => {
  const setting = orError(() => parseSetting(text));
  return { text, expect: isLicError(setting) ? { code: setting.code } : setting };
});

const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate(new Uint8Array(32).fill(1));

function sign(id: string, licensee: string): Promise<string> {
  const terms = { vendor: 'acme', licensee, servers: [], features: [{ name: 'cad', version: '1.0', count: 1 }] };
  return signLicense({ terms, id, issuedAt: '2026-01-01T00:00:00Z', privateKeyPem });
}

const [seat, odd] = [await sign('S-1', 'Müller – Söhne'), await sign('S-2', 'The "}" {" \\')];
const mailed = (text: string): string => `Dear customer,\n\nhere is your license:\n${text}\nBest regards\n`;
const wrapped = seat.replace(/"value": ?".{20}/, '$&\n');
const ansi = (text: string): Buffer => Buffer.from(text.replace('–', '\x96'), 'latin1');
const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');

const contents: Readonly<Record<string, string | Buffer>> = {
  'as signed': seat,
  'UTF-8 with a mark': `\uFEFF${seat}`,
  'UTF-16 LE with a mark': wide(`\uFEFF${seat}`),
  'UTF-16 BE with a mark': wide(`\uFEFF${seat}`).swap16(),
  'UTF-16 LE without a mark': wide(seat),
  'UTF-16 BE without a mark': wide(seat).swap16(),
  'Windows-1252': ansi(seat),
  'Windows-1252 after a mark of UTF-8': ansi(`\xef\xbb\xbf${seat}`),
  'UTF-8 between greetings in Windows-1252': Buffer.concat([ansi('Grüß Gott\r'), Buffer.from(seat), ansi('Grüße')]),
  'one license in UTF-8 with a mark, and one in Windows-1252': Buffer.concat([
    Buffer.from(`\uFEFF${seat}`),
    ansi(seat),
  ]),
  'padded with zeros': seat.padEnd(1024, '\0'),
  'text after its padding': `${seat.padEnd(900, '\0')}Best regards`,
  'UTF-16 LE with a final zero': wide(`${seat}\0`),
  'CR LF': seat.replaceAll('\n', '\r\n'),
  'CR alone': seat.replaceAll('\n', '\r'),
  'no-break spaces': seat.replaceAll('  ', '\u00a0 '),
  'no-break spaces in Windows-1252': ansi(seat.replaceAll('  ', '\u00a0 ')),
  'typographic spaces': seat.replace('{', '{\u2003\u200b\u202f\u3000\uFEFF'),
  'in a mail': mailed(seat),
  'braces and a lone quote around it': `Dear {name}, for the 27" desk :-}\n${seat}} " {`,
  'braces and quotes in a string': mailed(odd),
  'two licenses with text between them': mailed(`${seat}and\n\uFEFF${odd}`),
  'a wrapped line': wrapped,
  'a wrapped line in a mail with CR LF': mailed(wrapped).replaceAll('\n', '\r\n'),
  'a wrapped line in the first of two': wrapped + odd,
  'a wrapped line in the second of two': odd + wrapped,
  'cut short': seat.slice(0, seat.indexOf('cad')),
  'UTF-8 that was read as Latin-1': seat.replace('ü', 'Ã¼'),
  'a no-break space in a string': seat.replace('Müller ', 'Müller\u00a0'),
  'a lost line': seat.replace(/.*"issuedAt".*\n/, ''),
  'a lost character of the signature': seat.replace(/("value": ?")./, '$1'),
  'a signature without a value': seat.replace('"value"', '"vlue"'),
  'other JSON before it': `{"order": 7}\n${seat}`,
  'typographic quotes': seat.replaceAll('"', '”'),
  'no license': mailed(''),
  'zero bytes': '',
  'binary data': Buffer.from('504b0304140000000800ff8192a3b4c5d6e7f809', 'hex'),
};

export const textCases = await Promise.all(
  Object.entries(contents).map(async ([name, content]) => {
    const bytes = Buffer.from(content);
    const checked = await checkLicenses(bytes, { kind: 'file' }, { vendorKey, revoked: {}, localLicenses: true });
    const expect = checked.map(({ license, text }) => {
      if (!isLicError(license)) return { id: license.id, licensee: license.licensee };
      // Where no license begins, clients need not name a line.
      const isBroken = text.includes('"lic"');
      return {
        code: license.code,
        line: isBroken && isLicError(license.cause) ? license.cause.details['line'] : undefined,
      };
    });
    return { name, vendorKey, base64: bytes.toString('base64'), expect };
  }),
);
