import { readFileSync } from 'node:fs';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { adminRequestSchema } from '@lic/protocol';
import { seatVerbs } from '@lic/protocol/api';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { commonOptions } from '../../testing/command-reference.ts';
import { buildProgram } from './program.ts';

/** The requests of each `POST` below `/api/v1`. The tests of `lic serve` find them all in the OpenAPI document. */
const requests = new Map<string, z.ZodObject>([
  ...adminRequestSchema.options.map((option) => [`admin/${option.shape.verb.value}`, option] as const),
  ...Object.entries(seatVerbs).map(([verb, { input }]) => [verb, input] as const),
]);

interface Counterpart {
  readonly paths: readonly string[];
  /** Options whose field, or path, has another name. */
  readonly as?: Readonly<Record<string, string>>;
  /** Options that don't affect the request to the servers. */
  readonly local?: readonly string[];
}

const seats = { paths: ['checkout', 'renew', 'checkin'], as: { wait: 'waitMs' } };
const licenseFiles = ['vendor', 'localLicenses', 'trial', 'licenseStore'];

/** Commands that don't map to the admin request of the same name. */
const counterparts: Readonly<Record<string, Counterpart>> = {
  // The report itself is `GET /api/v1/status`. These have all holders, which `--lmstat` lists.
  status: {
    paths: ['admin/grants', 'admin/queue', 'admin/site'],
    as: { all: 'admin/site' },
    local: ['lmstat', 'config'],
  },
  lmstat: {
    paths: ['admin/grants', 'admin/queue'],
    local: ['all', 'active', 'license', 'info', 'server', 'vendor', 'timeout', 'lm', 'vd', 'userInfo', 'version'],
  },
  checkout: { ...seats, local: ['agent', ...licenseFiles] },
  run: { ...seats, local: ['agent', 'onLost', 'grace', 'offline', 'verbose', ...licenseFiles] },
  // HTTP takes the key of a booking. Only the protocol makes one.
  book: seats,
  agent: { ...seats, local: ['socket', 'keep', ...licenseFiles] },
  borrow: {
    paths: ['borrow', 'present'],
    as: { for: 'inMs', until: 'atMs', present: 'token' },
    local: ['file', 'vendor'],
  },
  return: { paths: ['return', 'admin/return'], local: ['file', 'vendor'] },
  consume: { paths: ['consume'], local: licenseFiles },
  report: {
    paths: ['admin/usageSummary', 'admin/usageTable', 'admin/acts'],
    as: { acts: 'admin/acts', csv: 'table' },
    local: ['license', 'mask', 'sort', 'out', 'verify'],
  },
  'report curve': { paths: ['admin/usageCurve'], local: ['csv', 'out'] },
  'report estimate': { paths: ['admin/usageEstimate'] },
  'report verify': { paths: ['admin/usageSign', 'admin/usage'], local: ['license', 'known', 'requireSigned'] },
  'report export': {
    paths: ['admin/usageSign', 'admin/usage'],
    local: ['license', 'from', 'to', 'zone', 'feature', 'mask', 'format', 'bom', 'out'],
  },
  // The licenses are in the welcome, and the host ids in `GET /api/v1/status`.
  request: { paths: [], local: ['out', 'identity', 'address', 'name'] },
  statement: { paths: ['admin/statement'], local: ['out'] },
  console: { paths: ['admin/me'], local: ['port', 'open'] },
  reload: { paths: ['admin/reload'], local: ['yes'] },
  'license list': { paths: ['admin/licenses'] },
  'license get': { paths: ['admin/licenseFiles'], local: ['out'] },
  name: { paths: ['admin/name', 'admin/names'] },
  'directory sync': {
    paths: ['admin/directorySync', 'admin/directoryConfirm'],
    as: { confirm: 'admin/directoryConfirm' },
  },
  'admin add': { paths: ['admin/adminAdd'], as: { expires: 'forMs' }, local: ['out'] },
  'admin sign-out': { paths: ['admin/adminSignOut'] },
  login: { paths: ['admin/signInStart', 'admin/signInFinish'], as: { device: 'ticket' }, local: ['open'] },
  logout: { paths: ['admin/signOut'] },
  'admin list': { paths: ['admin/admins'] },
  time: { paths: ['admin/time', 'admin/timeAccept'] },
  recover: {
    paths: ['admin/recover', 'admin/rollbackAccept'],
    as: { rolledBack: 'admin/rollbackAccept' },
    local: ['yes'],
  },
};

function commandsBelow(parent: CommandUnknownOpts, words: readonly string[] = []): [string, CommandUnknownOpts][] {
  return parent
    .createHelp()
    .visibleCommands(parent)
    .filter((command) => parent.commands.includes(command))
    .flatMap((command): [string, CommandUnknownOpts][] => {
      const name = [...words, command.name()];
      return [[name.join(' '), command], ...commandsBelow(command, name)];
    });
}

const commands = commandsBelow(buildProgram(() => {}));
/** `lic init` has `--servers` too, for the configuration that it writes. */
const talks = ({ options }: CommandUnknownOpts): boolean => options.some(({ long }) => long === '--ca');

it.each(commands.filter(([, command]) => talks(command)))(
  'lic %s and its options have a counterpart in HTTP',
  (name, { options }) => {
    const verb = name.replaceAll(/ (\w)/g, (_, letter: string) => letter.toUpperCase());
    const { paths, as = {}, local = [] } = counterparts[name] ?? { paths: [`admin/${verb}`] };
    expect(paths.filter((path) => !requests.has(path))).toEqual([]);
    const offered = JSON.stringify([paths, paths.map((path) => z.toJSONSchema(requests.get(path)!, { io: 'input' }))]);
    const own = options.filter(({ long, hidden }) => !hidden && !commonOptions.some((common) => common.long === long));
    const asked = own.map((option) => option.attributeName()).filter((option) => !local.includes(option));
    expect(asked.filter((option) => !offered.includes(`"${as[option] ?? option}"`))).toEqual([]);
  },
);

it('docs/reference/http.md names the commands that talk to no server', () => {
  const page = readFileSync(new URL('../../../../../docs/reference/http.md', import.meta.url), 'utf8');
  const sentence = /has its counterpart here\. (.*?) have none/s.exec(page)?.[1] ?? '';
  const named = [...sentence.matchAll(/`(.+?)`/g)].map(([, name = '']) => name);
  const local = commands.filter(([, command]) => !talks(command) && !command.commands.some(talks));
  const topmost = local.map(([name]) => name).filter((name, _, all) => !all.some((one) => name.startsWith(`${one} `)));
  expect(named.sort()).toEqual(topmost.sort());
});
