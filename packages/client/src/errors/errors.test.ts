import { expectTypeOf, test } from 'vitest';
import type { DenialError } from './errors.ts';

test("a denial's code lists the known codes for an editor, and accepts others", () => {
  type Known = 'NO_SEATS' | 'WAIT_OVER';
  expectTypeOf<Extract<DenialError['code'], Known>>().toEqualTypeOf<Known>();
  expectTypeOf<Extract<DenialError['denial']['code'], Known>>().toEqualTypeOf<Known>();
  expectTypeOf<string>().toExtend<DenialError['code']>();
});
