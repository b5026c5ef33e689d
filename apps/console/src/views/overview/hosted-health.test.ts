import { notice } from '@lic/protocol';
import { expect, it } from 'vitest';
import { withHostedNotices } from './hosted-health.ts';

it("shows a hosted customer the notices about its own use, and none about the vendor's machine", () => {
  const own = [notice('LICENSE_EXCEEDED', ''), notice('TOO_MANY_CLIENTS', ''), notice('USAGE_LIMIT', '')];
  const noticeDetails = [...own, notice('DISK_LOW', '')];
  const shown = withHostedNotices({ quorum: true, degraded: false, open: true, servers: [], noticeDetails });
  expect(shown.noticeDetails).toEqual(own);
});
