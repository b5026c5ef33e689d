/** The line of the rule that another rule conflicts with. */
type OtherLine = { readonly otherLine: number };

/** Set if a `max` rule still has an effect on a service's account, where it counts the seats of all its users. */
type ServiceException = { readonly except?: 'service' };

/** The values of each code of a policy's issue. docs/reference/administration-requests.md explains them. */
interface ValuesByCode {
  readonly POLICY_TOO_LONG: { readonly chars: number; readonly charsMax: number };
  readonly DUPLICATE_RULE: OtherLine;
  readonly SUBJECT_EXCLUDED: OtherLine & { readonly kind: string; readonly subject: 'same' | 'covered' };
  readonly SUBJECT_NOT_INCLUDED: OtherLine & ServiceException;
  readonly LIST_REPLACED: { readonly kind: string };
  readonly LIMIT_REDUNDANT: OtherLine & ServiceException & { readonly limit?: number };
  readonly LIMIT_OUT_OF_REACH: ServiceException & { readonly total: number };
  readonly RESERVATION_OVER_LIMIT: Partial<OtherLine> & { readonly usable: number };
  readonly RESERVATION_NOT_MET: { readonly feature: string; readonly unreserved: number };
}

/** What a policy's issue says, as a code with values. */
export type PolicyIssueCause = {
  [Code in keyof ValuesByCode]: { readonly code: Code; readonly values: ValuesByCode[Code] };
}[keyof ValuesByCode];

/** Options of {@link policyCauseText}, for a policy that was converted from another file. */
export interface PolicyCauseTextOptions {
  /** The number to show for a line of the policy. Default: its own. */
  readonly lineOf?: (line: number) => number;
  /** What to call the policy's text. Default: "the file". */
  readonly fileName?: string;
}

/** Puts the cause of an issue into words. The issue's `message` is this sentence, after the rule that it is about. */
export function policyCauseText(
  { code, values }: PolicyIssueCause,
  { lineOf = (line) => line, fileName = 'the file' }: PolicyCauseTextOptions = {},
): string {
  const line = (otherLine: number): string => `line ${lineOf(otherLine)}`;
  const except = 'except' in values ? ', except for a service that checks out for other users' : '';
  switch (code) {
    case 'POLICY_TOO_LONG':
      return `${fileName} has ${values.chars} characters, but at most ${values.charsMax} are allowed.`;
    case 'DUPLICATE_RULE':
      return `${line(values.otherLine)} already has a rule of this kind for the same subject. Remove one of them.`;
    case 'SUBJECT_EXCLUDED': {
      const subject = values.subject === 'same' ? 'the same subject' : 'everyone in this rule';
      return `${line(values.otherLine)} excludes ${subject}, so this rule never matches: "${values.kind}" takes precedence.`;
    }
    case 'SUBJECT_NOT_INCLUDED':
      return `the "include" list starting at ${line(values.otherLine)} does not contain this subject, so this rule never matches${except}.`;
    case 'LIST_REPLACED':
      return `each feature has its own "${values.kind}" list, which replaces this one, so this rule never matches.`;
    case 'LIMIT_REDUNDANT':
      return values.limit === undefined
        ? `${line(values.otherLine)} and the limits of the other features are at least as strict, so this limit is never reached${except}.`
        : `${line(values.otherLine)} already limits them to ${values.limit}, so this limit is never reached${except}.`;
    case 'LIMIT_OUT_OF_REACH':
      return `the limits of its members allow ${values.total} in total, so this limit can never be reached${except}.`;
    case 'RESERVATION_OVER_LIMIT':
      return values.otherLine === undefined
        ? `the limits of its members allow ${values.usable} in total, so the rest of the reservation is never used.`
        : `${line(values.otherLine)} limits them to ${values.usable}, so the rest of the reservation is never used.`;
    case 'RESERVATION_NOT_MET':
      return `only ${values.unreserved} seats of "${values.feature}" are still unreserved.`;
  }
}
