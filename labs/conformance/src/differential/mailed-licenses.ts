import type { SeededRandom } from '@lic/testkit';
import { expectEqual, expectThat, Refusal } from '../runner/expectations.ts';
import { type Case, orRefusal } from './desk.ts';
import { type Encoding, encodingNames, encodings } from './encodings.ts';
import type { Login } from './machine/login.ts';
import { workDirectory } from './machine/machine.ts';

/** `at` is a position in the text, for the changes that need one. */
type Change = (text: string, at: number) => string;

const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** A license opens after any of these. */
const harmless = {
  escapes: (text) => text.replaceAll(/[^\n -~]/g, escaped),
  oneLine: (text) => text.replaceAll(/\n */g, ''),
  tabs: (text) => text.replaceAll(/^ +/gm, '\t'),
  noBreakSpaces: (text) => text.replaceAll(/^ +/gm, '\u00a0 '),
  twice: (text) => text + text,
  greeting: (text) => `Dear {customer},\nhere is the "license for the 27" screen :-}\n\n${text}`,
  codeFence: (text) => `\`\`\`json\n${text}\n\`\`\``,
  regards: (text) => `${text}\nBest regards\n-- \nJörg {Sales} "Acme`,
  emptyLines: (text) => text.replaceAll('\n', '\n\n'),
  trailingSpaces: (text) => text.replaceAll('\n', ' \n'),
  crlf: (text) => text.replaceAll('\n', '\r\n'),
  endOfFileMark: (text) => `${text}\x1a`,
} satisfies Record<string, Change>;

/** After these, the clients only have to agree. */
const doubtful = {
  wrappedSignature: (text) => text.replace(/("value": ".{40})/, '$1\n'),
  wrapped: (text, at) => `${text.slice(0, at)}\n${text.slice(at)}`,
  cut: (text, at) => text.slice(0, at),
  beheaded: (text, at) => text.slice(at),
  lostCharacter: (text, at) => text.slice(0, at) + text.slice(at + 1),
  doubledCharacter: (text, at) => text.slice(0, at + 1) + text.slice(at),
  lostLine: (text, at) => text.slice(0, text.lastIndexOf('\n', at) + 1) + text.slice(at).replace(/.*\n/, ''),
  doubledLine: (text, at) => text.slice(0, at) + text.slice(at).replace(/\n.*/, '$&$&'),
  zeroWidthSpace: (text, at) => `${text.slice(0, at)}\u200b${text.slice(at)}`,
  zeroPadding: (text, at) => text + '\0'.repeat(at),
  reply: (text) => text.replaceAll(/^/gm, '> '),
  smartQuotes: (text) => text.replaceAll(/"(.*?)"/g, '“$1”'),
  html: (text) => `<style>p {font: "Arial"}</style><pre>${text.replaceAll('&', '&amp;')}</pre>`,
  noBreakSpacesInTexts: (text) => text.replaceAll(' ', '\u00a0'),
  mojibake: (text) => Buffer.from(text).toString('latin1'),
  decomposed: (text) => text.normalize('NFD'),
  carriageReturns: (text) => text.replaceAll('\n', '\r'),
  inList: (text) => `[${text}]`,
  otherJson: (text) => `{"order": 17}\n${text}`,
  decimalPoint: (text) => text.replace('"count": 1', '"count": 1.0'),
  moreSeats: (text) => text.replace('"count": 1', '"count": 9'),
} satisfies Record<string, Change>;

/** What has happened to a license on its way to the product. */
export interface Mail {
  readonly licensee: string;
  readonly changes: readonly (keyof typeof harmless | keyof typeof doubtful)[];
  /** Where a change applies, from 0 to 1. */
  readonly position?: number;
  /** Without one, the user pastes the text into the product, which installs it. */
  readonly encoding?: Encoding | undefined;
}

/** Generates what mail programs and editors do. */
export function randomMail({ pick, chance, float }: SeededRandom): Mail {
  const encoding = pick([...encodingNames, undefined]);
  const western = ['Ann', 'Müller & Söhne – 5 €', 'The "}{" Company \\'];
  const licensee = pick(encoding === 'Windows-1252' ? western : [...western, '株式会社 𠮷田']);
  const names = [
    ...Object.keys(harmless).filter(() => chance(0.2)),
    ...(chance(0.55) ? [pick(Object.keys(doubtful))] : []),
  ];
  return { licensee, changes: names as Mail['changes'], position: float(), encoding };
}

/** Gives the product a license that has come by mail. */
export function mailCase(vendor: string, mail: Mail, login: Login): Case {
  const { licensee, changes, position = 0, encoding } = mail;
  const change = (text: string, name: Mail['changes'][number]): string =>
    ({ ...harmless, ...doubtful })[name](text, Math.floor(position * text.length));
  return {
    vendor,
    logins: [login],
    input: mail,
    async play(desk) {
      const path = `${workDirectory}/seat.lic`;
      const text = changes.reduce(change, await desk.sign('MAIL/ä 1', {}, { licensee }));
      if (encoding !== undefined) desk.machine.write(path, encodings[encoding](text));
      const checkout = async () => {
        const product = await desk.open(encoding === undefined ? {} : { servers: [path] });
        if (encoding === undefined) desk.verdict.push(await product.install(Buffer.from(text).toString()));
        return product.checkout('cad');
      };
      const result = await orRefusal(checkout());
      desk.verdict.push(result instanceof Refusal ? result.code : 'seat');
      if (!(result instanceof Refusal)) return expectEqual('the licensee', result.facts.licensee, licensee);
      expectThat(!changes.every((name) => name in harmless), `The changes are harmless. ${result.message}`);
      if (!changes.includes('wrappedSignature')) return;
      const line = `line ${text.slice(0, text.indexOf('"value"')).split('\n').length}`;
      expectThat(new RegExp(`${line}\\b`).test(result.message), `The error does not name ${line}. ${result.message}`);
    },
  };
}
