import { type GrantView, splitLicenses } from '@lic/core';
import type { AdminRequest } from '@lic/protocol';
import { noticeText } from '@lic/protocol/internal';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { withStoredText } from '../../cluster/replica/stored-wording.ts';
import { findNotice, type NoticeSource } from '../../observe/status/acknowledgements.ts';
import { revisionOf } from '../../observe/status/policy-revision.ts';

export type SubjectParts = Pick<ServerContext, 'ledger' | 'license'> & { readonly reports: NoticeSource };

/** Holdings that are named; the others are counted. */
const namedMax = 3;

/**
 * What a request is about, in words, if the request itself has only ids or texts: `ann's seat of cad`. It has to be
 * found before the request is carried out. Undefined also if the request names nothing that exists.
 */
export async function subjectOf(
  { ledger, license, reports }: SubjectParts,
  request: AdminRequest,
): Promise<string | undefined> {
  switch (request.verb) {
    case 'revoke':
      return seatsText(request.grants.flatMap((id) => ledger.grant(id) ?? []));
    case 'remove':
      return 'session' in request.holder ? seatsText(ledger.grantsOf(request.holder.session)) : undefined;
    case 'return':
      return seatsText([ledger.borrow(request.borrow) ?? []].flat(), 'borrowed seat');
    case 'reload':
    case 'licenseAdd':
      return licensesText(license, request.license ?? '');
    case 'policyApply':
      return `revision ${revisionOf(request.text)} of the policy`;
    case 'acknowledge': {
      const [notice, other] = findNotice(await reports.brief(), request.notice);
      return notice === undefined || other !== undefined
        ? undefined
        : `the notice "${noticeText(withStoredText(notice))}"`;
    }
    default:
      return undefined;
  }
}

function seatsText(grants: readonly GrantView[], noun = 'seat'): string | undefined {
  const counts = new Map<string, Pick<GrantView, 'user' | 'feature' | 'count'>>();
  for (const { user, feature, count } of grants) {
    const key = `${feature} ${user}`;
    counts.set(key, { user, feature, count: count + (counts.get(key)?.count ?? 0) });
  }
  const texts = [...counts.values()].map(
    ({ user, feature, count }) => `${user}'s ${count === 1 ? noun : `${count} ${noun}s`} of ${feature}`,
  );
  return texts.length === 0 ? undefined : listText(texts);
}

function licensesText(license: SubjectParts['license'], text: string): string | undefined {
  try {
    const texts = splitLicenses(text);
    const ids = texts.slice(0, namedMax).map((one) => license.readLicense(one).id);
    return `license${texts.length === 1 ? '' : 's'} ${listText(ids, texts.length)}`;
  } catch {
    // The verb says what is wrong with the text.
    return undefined;
  }
}

function listText(texts: readonly string[], total = texts.length): string {
  return `${texts.slice(0, namedMax).join(', ')}${total > namedMax ? ` and ${total - namedMax} more` : ''}`;
}
