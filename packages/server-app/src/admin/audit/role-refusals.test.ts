import { limits } from '@lic/overload';
import { expect, it } from 'vitest';
import { RoleRefusals } from './role-refusals.ts';

const { windowMs, verbsMax } = limits.roleRefusals;

it("admits each of an administrator's verbs once per window, up to the limit", () => {
  let nowMs = 0;
  const refusals = new RoleRefusals({ monotonic: () => nowMs });
  const verbs = Array.from({ length: verbsMax + 1 }, (_, index) => `verb${index}`);
  const admitted = (name: string): string[] =>
    verbs.flatMap((verb) => [verb, verb]).filter((verb) => refusals.admit(name, verb));
  expect(admitted('ann')).toEqual(verbs.slice(0, verbsMax));
  nowMs = windowMs - 1;
  expect(admitted('ann')).toEqual([]);
  expect(admitted('ben')).toHaveLength(verbsMax);
  nowMs = windowMs;
  expect(admitted('ann')).toHaveLength(verbsMax);
});
