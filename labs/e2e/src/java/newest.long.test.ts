import { java25, missingForJava25 } from '@lic/support/java-build';
import { it } from 'vitest';
import { expectJunitToPass, missingJunit } from './junit.test.fixture.ts';

it('the Java client passes its own tests on Java 25', { timeout: 600_000 }, async ({ skip }) => {
  const missing = missingForJava25() || missingJunit;
  skip(missing !== '', missing);
  await expectJunitToPass(java25);
});
