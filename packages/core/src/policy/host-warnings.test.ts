import { expect, it } from 'vitest';
import { hostWarnings } from './host-warnings.ts';
import { nameWarningsMax } from './name-warnings.ts';
import { parsePolicy } from './parse-policy.ts';

function warnings(members: string, hosts: readonly string[], settings = ''): string[] {
  const text = `policy: 1\nhostGroups: { lab: [${members}] }\nfeatures: { cad: { exclude: [{ hostGroup: lab }, { host: kiosk }] } }\n${settings}`;
  const steps = hostWarnings(
    parsePolicy(text),
    hosts.map((host) => ({ host })),
  );
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value.map(({ message }) => message);
  }
}

it.each([
  ['lab1', 'lab1.example.com', ''],
  ['lab1.example.com', 'lab1', ''],
  ['lab1.example.com', 'lab1.local', ''],
  ['LAB1', 'Lab1.example.com', 'ignoreCase: true'],
  ['lab?', 'lab1.example.com', 'patterns: true'],
])('warns that %s misses the holder %s', (name, host, settings) => {
  expect(warnings(`'${name}'`, [host, host], settings)).toEqual([
    expect.stringContaining(`cad: exclude hostGroup lab: "${name}" does not match "${host}"`),
  ]);
});

it('warns about the host of a rule', () => {
  expect(warnings('', ['kiosk.local'])).toEqual([expect.stringContaining('exclude host kiosk: "kiosk" does not')]);
});

it.each([
  ['lab1', 'lab1', ''],
  ['lab1', 'lab10.example.com', ''],
  ['lab1, lab1.example.com', 'lab1.example.com', ''],
  ["lab1, 'lab1.*'", 'lab1.example.com', 'patterns: true'],
  ['10.0.0.1', '10.0.0.2', ''],
])('is silent about %s and the holder %s', (members, host, settings) => {
  expect(warnings(members, [host], settings)).toEqual([]);
});

it('limits the warnings', () => {
  const names = Array.from({ length: nameWarningsMax + 1 }, (_, at) => `lab${at}`);
  expect(
    warnings(
      names.join(),
      names.map((name) => `${name}.local`),
    ),
  ).toHaveLength(nameWarningsMax);
});
