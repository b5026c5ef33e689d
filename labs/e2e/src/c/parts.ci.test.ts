// The C client without servers: its unit tests, its fuzzer, and its formatter and linter.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canonicalize } from '@lic/core';
import { cSources, missingForC, releaseBuildOfC } from '@lic/support/c-build';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { germanLocale, missingLocales, sanitizedBuild, titled } from './builds.ts';
import { trial } from './licenses.ts';
import { publicFunctions } from './shipped-libraries.ts';
import { signatureCases } from './signatures.ts';

const vectors = {
  coverage: inRepository('packages/core/vectors/coverage.json'),
  welcomes: inRepository('packages/protocol/conversations/welcomes.json'),
  tokens: inRepository('packages/protocol/conversations/borrow-tokens.json'),
};
const casesOf = (path: string): readonly Record<string, unknown>[] => JSON.parse(readFileSync(path, 'utf8'));
const localTexts = (name: string): readonly string[] =>
  casesOf(inRepository(`packages/core/vectors/${name}.json`)).map(({ text }) => String(text));

const grant = (feature: string, checkoutSeq: number) => ({
  ...{ id: `g${checkoutSeq}`, feature, version: '1', count: 1 },
  ...{ leaseMs: 60_000, state: 'active', checkoutSeq },
});

const record = {
  ...{ license: '{}', licenseId: 'A-1', keyId: 'k', hostId: 'h', licensee: 'Ann', token: 't' },
  ...{ issuedAtMs: 1, refreshAtMs: 2, urgentAtMs: 3, fileEndsAtMs: 4e12, paidUntilMs: 5e15 },
};

const hostedRecord = {
  ...record,
  kind: 'hosted',
  addresses: ['tls://a:1', 'wss://b'],
  access: { id: 'i', secret: 's' },
};

/** The hash of the license in clients/c/tests/scene.c. */
const licenseHash = 'hash';

/** Letters are actions of the product or the network: see clients/c/tests/fuzz/fuzz.c. */
const sessions = [
  [
    ...['m', { t: 'granted', id: 1, seq: 1, epoch: 1, grant: grant('mesh', 1), licenseHash }],
    ...['s', { t: 'queued', id: 2, seq: 2, epoch: 1, place: { checkoutSeq: 2, position: 1 } }, 'x', 'p'],
    { t: 'resumed', id: 3, epoch: 2, grants: [grant('mesh', 1), grant('solve', 2)], queue: [], ended: [], licenseHash },
    ...['pppppppp', { t: 'heartbeatAnswer', number: 1, leaseMs: 60_000, ending: [{ grant: 'g1', reason: 'idle' }] }],
    ...[{ t: 'done', id: 4, epoch: 2 }, 'i', { t: 'ended', grants: [{ grant: 'g2', reason: 'expired' }] }],
  ],
  [
    ...['r', { t: 'error', id: 1, code: 'BUSY', message: '', retryable: true }, 'p'],
    {
      t: 'consumed',
      id: 2,
      epoch: 1,
      consumption: { feature: 'render', version: '1', count: 1, left: 9 },
      licenseHash,
    },
    ...['m', { t: 'denied', id: 3, seq: 2, epoch: 1, denial: { code: 'NO_SEATS', message: '', holders: [] } }],
    ...['s', 'a', { t: 'error', id: 4, code: 'ENDED', message: '', retryable: false }, 'p'],
    { t: 'control', state: 'standby', term: 2, relays: true, control: { addresses: ['tls://[::1]:1'] } },
  ],
];

/** Inputs for each target of the fuzzer, which the first letter selects. */
function seeds(): readonly string[] {
  const lineOf = (step: unknown) => (typeof step === 'string' ? step : JSON.stringify(step));
  return [
    'j{"a":[1.5e-7,true,null,"\\ud83d\\ude00\\u0000ä"],"b":{}}',
    ...['atls://[::1]:1,7411@a:2@b # c', 'a2026-11-24T12:00:00.5Z', 'a12.0.1'],
    'f\0\0\0\0\t\0\0\0\t\u0001{"t":"x"}\0\0\0\0\b',
    `w${JSON.stringify(casesOf(vectors.welcomes)[0]?.['welcome'])}`,
    `w${String(casesOf(vectors.tokens)[0]?.['token'])}`,
    ...casesOf(vectors.coverage).map(({ licenses }) => `t${JSON.stringify(licenses)}`),
    ...localTexts('settings').map((text) => `c${text}`),
    ...localTexts('local-stores').map((text) => `l${text.slice(text.indexOf('\n') + 1)}`),
    ...['mDear {name},\r\n{\u00a0"a":{"b":"}\\""}}\n{"c":"d\ne"} Regards', 'm{\0"\0a\0"\0:\0[\0]\0}\0'],
    'h0123abcd\n{9A6C2D3E-1B5F}\n00:1b:21:0a:0b:0c\nt10.ATA  S1234567\n00-1B-21-0A-0B-0D',
    ...['phttp://ann:p%40ss@[::1]:3128/', 'pHTTP/1.1 407 Who?\r\nVia: a\r\n\r\n'],
    ...['khttp://127.0.0.1:80/a/', 'khttps://[::1]', 'k{"error":{"code":"NO_PLACES","message":"a\\nb"}}'],
    `k${JSON.stringify(record)}`,
    `k${JSON.stringify(hostedRecord)}`,
    ...sessions.map((steps) => `s${steps.map(lineOf).join('\n')}`),
  ];
}

const missingClang = missingForC('clang') || missingLocales();

describe.skipIf(missingClang !== '')(
  titled('under AddressSanitizer and UndefinedBehaviorSanitizer', missingClang),
  () => {
    let programs: string;
    beforeAll(async () => {
      programs = join(await sanitizedBuild(), 'tests');
    });
    const unit = (...args: readonly string[]) => outputOf([join(programs, 'unit'), ...args]);

    it.for([
      'json',
      'text',
      'arguments',
      'engine',
      'silence',
      'storm',
      'processes',
      'proxy',
      'holders',
      'hosted',
      'tally',
      'crowd',
    ])('the C client passes its unit tests of %s', async (group) => {
      expect(await unit(group)).toBe('');
    });

    it.for(Object.entries(vectors))('the C client agrees with the vectors of %s', async ([group, path]) => {
      expect(await unit(group, path)).toBe('');
    });

    it.for([
      'settings',
      'host-ids',
      'proxies',
      'local-decisions',
      'local-time',
      'local-stores',
      'license-texts',
      'access-proofs',
    ])('the C client agrees with the vectors of %s', async (group) => {
      expect(await unit(group, inRepository(`packages/core/vectors/${group}.json`))).toBe('');
    });

    it.for(['sessions', 'borrows', 'calls', 'health', 'operations'])(
      'the C client plays the shared scenarios of %s',
      async (name) => {
        await using directory = await TemporaryDirectory.make();
        const file = inRepository(`packages/protocol/scenarios/${name}.json`);
        expect(await outputOf([join(programs, 'scenarios'), file, '3'], directory.path)).toBe('');
      },
    );

    it('the C client logs a lost leader and the next one, once each', async () => {
      await using directory = await TemporaryDirectory.make();
      const file = inRepository('packages/protocol/scenarios/health.json');
      const name = 'an idle client follows a failover, and stays ready';
      await outputOf(['env', 'LIC_LOG=log', join(programs, 'scenarios'), file, '1', name], directory.path);
      expect(readFileSync(directory.at('log'), 'utf8').match(/(lost the|reconnected) .*/g)).toEqual([
        'lost the connection to the license server primary',
        'reconnected to a license server: secondary-1',
      ]);
    });

    it('a failed allocation leaks nothing, and loses no activation', { timeout: 600_000 }, async () => {
      await using home = await TemporaryDirectory.make();
      const env = [`XDG_CONFIG_HOME=${home.path}`, `LIC_TRIAL=${trial.path}`, `LIC_VENDOR_KEY=${trial.vendorKey}`];
      const step = process.env.LIC_LONG === '1' ? '1' : '7';
      expect(await outputOf(['env', ...env, join(programs, 'activation-allocations'), step])).toBe('');
    });

    it('the C client verifies signatures by the strict rules', async () => {
      await using directory = await TemporaryDirectory.make();
      writeFileSync(directory.at('cases'), signatureCases());
      expect(await unit('signatures', directory.at('cases'))).toBe('');
    });

    it('the C client writes the canonical form that servers sign, also with a decimal comma', async () => {
      await using directory = await TemporaryDirectory.make();
      const random = fc.sample(fc.jsonValue({ stringUnit: 'binary' }), { seed: 1, numRuns: 300 });
      const powers = Array.from({ length: 2_098 }, (_, index) => 2 ** (index - 1_074));
      const values = [...random, ...powers, 1e21, 1e-7, 1e-6, { '\ufb33': 1, '😀': 2, '\0': 3, '': 4, '\u0001': 5 }];
      const cases = values.map((value) => ({ text: JSON.stringify(value, null, 1), canonical: canonicalize(value) }));
      writeFileSync(directory.at('cases'), JSON.stringify(cases));
      const command = [join(programs, 'unit'), 'canonical', directory.at('cases')];
      expect(await outputOf(['env', ...(await germanLocale()), ...command])).toBe('');
    });

    it("the C client's parsers and session withstand a fuzzer", { timeout: 300_000 }, async () => {
      await using directory = await TemporaryDirectory.make();
      mkdirSync(directory.at('corpus'));
      for (const [index, seed] of seeds().entries()) writeFileSync(directory.at('corpus', String(index)), seed);
      const runs = process.env.LIC_RUNS ?? '5000';
      const fuzz = `'${join(programs, 'fuzz')}' -seed=1 -runs=${runs} -verbosity=0 -print_final_stats=1 corpus 2>&1`;
      expect(await outputOf(['sh', '-c', fuzz], directory.path)).toContain(`number_of_executed_units: ${runs}`);
    });
  },
);

const missingLinters = missingForC('clang-format', 'clang-tidy', 'curl-config');

describe.skipIf(missingLinters !== '')(titled('the sources of the C client', missingLinters), () => {
  const files = async (...patterns: readonly string[]) =>
    (await outputOf(['git', 'ls-files', '-co', '--exclude-standard', ...patterns], cSources)).trim().split('\n');

  it('pass clang-format', async () => {
    const all = await files('*.c', '*.h', '*.cpp', '*.hpp');
    expect(await outputOf(['clang-format', '--dry-run', '--Werror', ...all], cSources)).toBe('');
  });

  it('pass clang-tidy', { timeout: 600_000 }, async () => {
    // The files for Windows get the warnings of mingw-w64 instead.
    const forLinux = await files('*.c', ':!*windows.c', ':!tests/host');
    const hosts = (await files('tests/host/*.c')).filter((name) => !name.endsWith('mpi.c'));
    const flags = ['-std=c11', '-D_DEFAULT_SOURCE', '-DLIC_BUNDLE_OPENSSL', '-Iinclude', '-Isrc', '-Itests'];
    const tidy = (...args: string[]) => outputOf(['nice', 'clang-tidy', '--quiet', ...args, ...flags], cSources);
    // The checks of va_list work only in a process's first file. Later they may take any function for va_start.
    const exceptLists = '--checks=-clang-analyzer-valist.*';
    // The static analyzer takes most of the time.
    const checks = process.env.LIC_LONG === '1' ? exceptLists : '--checks=-clang-analyzer-*';
    expect(await tidy(checks, ...forLinux, '--')).toBe('');
    expect(await tidy(checks, ...hosts, '--', '-D_GNU_SOURCE')).toBe('');
    const withLists = await outputOf(
      ['git', 'grep', '--untracked', '-lw', 'va_list', '--', ...forLinux, ...hosts],
      cSources,
    );
    for (const file of withLists.trim().split('\n')) expect(await tidy(file, '--')).toBe('');
  });
});

const missingTools = missingForC('nm', 'size');

describe.skipIf(missingTools !== '')(titled('the libraries of the C client', missingTools), () => {
  let build: string;
  beforeAll(async () => {
    build = await releaseBuildOfC();
  });
  const run = (script: string) => outputOf(['bash', '-ec', script], build);
  const objects = 'CMakeFiles/lic_objects.dir/src/*/*.o';

  it.for(['--dynamic prefix/lib/liblic.so', '--extern-only prefix/lib/liblic.a'])(
    'show the functions of the header, and nothing else: nm %s',
    async (library) => {
      const shown = await run(`nm --defined-only ${library}`);
      expect(shown.match(/(?<=^\w+ \w )\S+/gm)?.toSorted()).toEqual(publicFunctions());
    },
  );

  it('have no global variables but those for forks and the store in memory', async () => {
    const sizes = (await run(`size -A $(ls ${objects} | grep -v -e forks_posix -e store_memory)`)).match(
      /(?<=^\.(?:t?data|t?bss)(?!\.rel\.ro)\S* +)\d+/gm,
    );
    expect(new Set(sizes)).toEqual(new Set(['0']));
  });

  it('call nothing that exits, prints or handles signals', async () => {
    const called = (await run(`nm --undefined-only ${objects}`)).match(/(?<= U )\S+/g);
    expect(called).toContain('pthread_create');
    const forbidden = /^_*(at)?exit$|abort|assert|^(__)?v?f?printf|puts|perror|^std(out|err)$|^signal$/;
    expect(called?.filter((name) => forbidden.test(name))).toEqual([]);
    // Without a new action, the call only reads.
    expect((await run(`grep -rho 'sigaction([^)]*)' ${cSources}/src`)).trim()).toBe('sigaction(number, NULL, &action)');
  });

  it('do no I/O in their logic', async () => {
    const pure = 'CMakeFiles/lic_objects.dir/src/{base,json,license,logic}/*.o';
    const outside = /^(system|socket|sockets|file|network|monitor|thread|tls|pthread)_|^(clock_gettime|time|getenv)$/;
    const called = (await run(`nm --undefined-only ${pure}`)).match(/(?<= U )\S+/g);
    expect(called?.filter((name) => outside.test(name))).toEqual([]);
  });
});
