import type { ControlRequest } from '@lic/protocol';

export type ExplainRequest = Extract<ControlRequest, { verb: 'explain' }>;

/** The user and the feature come from the page. */
export type TrialField = Exclude<keyof ExplainRequest, 'verb' | 'user' | 'feature'>;

export interface FieldLook {
  readonly label: string;
  /** What an empty field stands for. */
  readonly placeholder: string;
  readonly isNumber?: boolean;
  /** Hidden until the user asks for more fields. */
  readonly isRare?: boolean;
}

/** A field for everything that a checkout takes. */
export const trialFields: Readonly<Record<TrialField, FieldLook>> = {
  version: { label: 'Version', placeholder: 'any' },
  count: { label: 'Seats', placeholder: '1', isNumber: true },
  host: { label: 'On host', placeholder: 'unknown' },
  address: { label: 'From address', placeholder: 'last seen' },
  display: { label: 'Display', placeholder: 'none' },
  product: { label: 'Product', placeholder: 'none' },
  project: { label: 'Project', placeholder: 'none' },
  countMin: { label: 'Fewest seats', placeholder: 'all', isNumber: true, isRare: true },
  releasedAt: { label: 'Release date', placeholder: 'YYYY-MM-DD', isRare: true },
  shareKey: { label: 'Share key', placeholder: 'none', isRare: true },
  via: { label: 'Service account', placeholder: 'none', isRare: true },
  more: { label: 'Other features', placeholder: 'mesh, solver', isRare: true },
};

export type TypedFields = Readonly<Partial<Record<TrialField, string>>>;

/** A request whose host may be unknown. */
export type TrialRequest = Omit<ExplainRequest, 'verb' | 'host'> & { readonly host: string | undefined };

/** The checkout that a form describes. As in `lic explain`, all its features are requested on the same terms. */
export function trialRequest(user: string, feature: string, typed: TypedFields): TrialRequest {
  const text = (field: TrialField): string | undefined => typed[field]?.trim() || undefined;
  const seats = (field: TrialField): number | undefined =>
    text(field) === undefined ? undefined : Number(text(field));
  const terms = {
    version: text('version'),
    releasedAt: text('releasedAt'),
    display: text('display'),
    shareKey: text('shareKey'),
    count: seats('count') ?? 1,
    countMin: seats('countMin'),
  };
  const others = text('more')?.match(/[^\s,]+/g);
  return {
    user,
    feature,
    ...terms,
    more: others?.map((name) => ({ feature: name, ...terms })),
    host: text('host'),
    address: text('address'),
    product: text('product'),
    project: text('project'),
    via: text('via'),
  };
}

/** What the user must correct before the server can be asked. */
export function trialProblem({ address, count, countMin = count, releasedAt }: TrialRequest): string | undefined {
  if (address !== undefined && !isIpAddress(address)) return 'Enter an IPv4 or IPv6 address, for example 10.1.2.3.';
  if (![count, countMin].every((seats) => Number.isInteger(seats) && seats >= 1))
    return 'Enter a whole number of seats, at least 1.';
  if (releasedAt !== undefined && !/^\d{4}-\d\d-\d\d/.test(releasedAt))
    return 'Enter the release date as YYYY-MM-DD, for example 2026-03-31.';
  return undefined;
}

function isIpAddress(text: string): boolean {
  return /^\d+(\.\d+){3}$/.test(text) ? URL.canParse(`http://${text}`) : URL.canParse(`http://[${text}]`);
}
