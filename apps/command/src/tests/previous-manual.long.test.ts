// Gives the commands, files and messages in the previous release's manual to today's parsers.
import { CommanderError, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { parseLicense, parseTerms } from '@lic/core';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { errorMessage } from '@lic/interfaces';
import { decodeClientMessage } from '@lic/protocol';
import { decodeServerMessage } from '@lic/protocol/internal';
import { whyNotBuilt } from '@lic/support/build-release';
import { previousRelease } from '@lic/support/releases';
import { catalogSchema } from '@lic/vendor/internal';
import { beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { withLongOptions } from '../other-names.ts';
import { buildProgram } from '../program.ts';
import { type Block, commandsIn, type Manual, manualAt, scriptIn, wordsOfSources } from '../testing/released-manual.ts';

/** The deliberate breaks. The changelog has the upgrade step for each. */
const accepted = { scripts: [], sentences: [], options: [], files: [], messages: [], names: ['SECRET_SENT'] };

const treeOf = (command: CommandUnknownOpts): readonly CommandUnknownOpts[] => [
  command,
  ...command.commands.flatMap(treeOf),
];

/** Parses command lines without running them, and resolves to their usage errors, apart from the ignored codes. */
async function usageErrorsOf(
  commands: readonly (readonly string[])[],
  ignored: readonly string[] = [],
): Promise<string[]> {
  const parsed = new Error('parsed');
  const errors: string[] = [];
  for (const args of commands) {
    const program = buildProgram(() => {}).hook('preAction', () => {
      throw parsed;
    });
    try {
      await printedBy(() => program.parseAsync(withLongOptions(args), { from: 'user' }));
    } catch (error) {
      if (error === parsed) continue;
      if (!(error instanceof CommanderError)) throw error;
      if (error.exitCode !== 0 && !ignored.includes(error.code)) errors.push(`lic ${args.join(' ')}: ${error.message}`);
    }
  }
  return errors;
}

/** A sentence may name a command without all of its arguments, or with a placeholder for a number or a date. */
const incomplete = [
  'commander.help',
  'commander.invalidArgument',
  'commander.missingArgument',
  'commander.missingMandatoryOptionValue',
  'commander.optionMissingArgument',
];

/** A synopsis, or the text that the usage record signs. */
const notCommand = /[[<…]|^lic [A-Z]|^lic usage record/;

const server = {
  rank: 1,
  name: 'primary',
  address: 'tls://lic1.example.com:7411',
  key: 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q',
};

/** The required keys of each kind of file, which an excerpt leaves out. */
const least = {
  config: { license: 'a.lic', vendorKey: 'vendor.pub', identity: 'id.key', data: 'data', listen: [server.address] },
  catalog: { vendor: 'acme', products: {} },
  terms: { vendor: 'acme', licensee: 'Example Ltd', servers: [server] },
};

/** Files of other programs, a custom build's configuration, and excerpts of stored data or of output. */
const otherFile = /\/(bookings|custom-command|containers|kubernetes)\.md$|^clients\//;

/** Returns the call of today's parser for a block, if that is a policy, license, terms, catalog or configuration. */
function parserOf({ page, language, text }: Block): (() => unknown) | undefined {
  const isWritten = language === 'yaml' || (language === 'json' && /^[[{]\n[^…]*$/.test(text));
  if (!isWritten || otherFile.test(page)) return undefined;
  const value = parse(text) as object;
  const [first = ''] = Object.keys(value);
  const items = [value].flat();
  if ('policy' in value) return () => parsePolicy(text);
  if ('signature' in value) return () => parseLicense(text);
  if ('licensee' in value) return () => parseTerms(text);
  if (items.every((item) => 'version' in item)) return () => parseTerms({ ...least.terms, features: items });
  if (language === 'json') return undefined;
  if (first in catalogSchema.shape) return () => catalogSchema.parse({ ...least.catalog, ...value });
  if (Object.values(value).every((product) => Object.hasOwn(product, 'features')))
    return () => catalogSchema.parse({ ...least.catalog, products: value });
  return () => parseServerConfig(JSON.stringify({ ...least.config, ...value }), 'lic.yaml');
}

function errorOf(call: () => unknown): string | undefined {
  try {
    call();
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

describe.skipIf(whyNotBuilt(previousRelease.commit))(`the manual of ${previousRelease.version}`, () => {
  let manual: Manual;
  beforeAll(() => {
    manual = manualAt(previousRelease.commit);
  });

  it('has only scripts whose commands parse', async () => {
    const commands = manual.blocks.map(scriptIn).flatMap(commandsIn);
    expect(commands.length).toBeGreaterThan(100);
    expect(await usageErrorsOf(commands)).toEqual(accepted.scripts);
  });

  it('has only sentences whose commands and options exist', async () => {
    const texts = new Set(manual.spans.map(({ text }) => text));
    const commands = [...texts].filter((text) => !notCommand.test(text)).flatMap(commandsIn);
    expect(commands.length).toBeGreaterThan(100);
    expect(await usageErrorsOf(commands, incomplete)).toEqual(accepted.sentences);
  });

  it('lists only options that exist', () => {
    const declared = treeOf(buildProgram(() => {})).flatMap(({ options }) => options.map(({ long }) => long));
    const reference = manual.spans.filter(({ page }) => page.endsWith('/commands.md'));
    const listed = new Set(reference.flatMap(({ text }) => /^(?:-\w, )?(--\w[\w-]*)/.exec(text)?.[1] ?? []));
    expect(listed.size).toBeGreaterThan(100);
    expect([...listed].filter((option) => !declared.includes(option))).toEqual(accepted.options);
  });

  it('has only policies, licenses, terms, catalogs and configurations that parse', () => {
    const files = manual.blocks.flatMap((block) => {
      const parser = parserOf(block);
      return parser === undefined ? [] : { page: block.page, error: errorOf(parser) };
    });
    expect(files.length).toBeGreaterThan(30);
    expect(files.filter(({ error }) => error !== undefined)).toEqual(accepted.files);
  });

  it('has only protocol messages that decode', () => {
    const decoders = { client: decodeClientMessage, server: decodeServerMessage };
    const messages = Object.entries(decoders).flatMap(([sender, decode]) =>
      manual.blocks
        .filter(({ language, name }) => language === 'json' && name === sender)
        .flatMap(({ text }) => text.trim().split('\n'))
        .map((line) => ({ line, error: errorOf(() => decode(line)) })),
    );
    expect(messages.length).toBeGreaterThan(30);
    expect(messages.filter(({ error }) => error !== undefined)).toEqual(accepted.messages);
  });

  it('names only codes, variables, metrics, C functions and routes that the sources still have', () => {
    const pattern = /[A-Z][A-Z0-9]*(_[A-Z0-9]+)+|lic[_:][a-z0-9_]+|v1\/[a-z./-]+/g;
    const earlier = wordsOfSources(pattern, previousRelease.commit);
    const current = wordsOfSources(pattern);
    const shown = new Set([...manual.blocks, ...manual.spans].flatMap(({ text }) => text.match(pattern) ?? []));
    const names = [...shown].filter((name) => earlier.has(name));
    expect(names.length).toBeGreaterThan(300);
    expect(names.filter((name) => !current.has(name))).toEqual(accepted.names);
  });
});
