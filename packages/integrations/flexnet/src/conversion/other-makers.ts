import { lineAt } from '@lic/runtime/internal/text';

/** The license manager, other than FlexNet, that a file belongs to. */
export interface OtherMaker {
  /** Such as `RLM`. */
  readonly name: string;
  /** What the file is, with an article: `an RLM options file`. */
  readonly kind: string;
  /** The first line that shows it, from 1. */
  readonly line: number;
}

/** Matches a line that begins with one of the patterns. A space in them stands for any spaces within a line. */
const lines = (...patterns: readonly string[]): RegExp =>
  new RegExp(`^[ \\t]*(?:${patterns.join('|').replaceAll(' ', '[ \\t]+')})`, 'im');

const date = String.raw`(?:permanent|\d{1,2}-[a-z]{3,9}-\d{1,4}|\d{4}-\d\d?-\d\d?)`;
const flexnetFeature = lines(String.raw`(?:FEATURE|INCREMENT) \S+ \S+ \d[\d.]* ${date}\s`);
const rlmRule = String.raw`(?:(?:IN|EX)CLUDE(?:ALL)?|MAX|RESERVE)(?: [^\s#]+){0,4}`;

/** Lines that FlexNet's files never have. RLM's options files share most keywords with FlexNet's. */
const signs: readonly (readonly [name: string, kind: string, pattern: RegExp])[] = [
  ['LM-X', 'an LM-X license file', lines(String.raw`FEATURE [^\s{]+\s*\{`)],
  [
    'LM-X',
    'an LM-X configuration file',
    lines(
      String.raw`(?:TCP_LISTEN_PORT|(?:ALLOW|DENY|RESERVE|LIMIT)_(?:BORROW_)?(?:USER|HOST|IPADDR|GROUP)_\S+)(?: )?=`,
    ),
  ],
  [
    'RLM',
    'an RLM license file',
    lines(String.raw`LICENSE \S+ \S+ \d[\d.]* ${date}\s`, String.raw`HOST \S+ \S+(?: \d+)?\s+ISV \S`),
  ],
  [
    'RLM',
    'an RLM options file',
    lines(
      String.raw`(?:INTERNET_GROUP|(?:IN|EX)CLUDE(?:ALL)?_ROAM|ROAM_MAX_(?:COUNT|DAYS)|EXEMPT(?:ALL)?_MAX)\b`,
      String.raw`(?:MINREMOVE|MINCHECKOUT|CLIENT_CACHE|PURGE_REPORTLOG|NO_OLD_RLMUTIL)\b`,
      String.raw`ROTATE (?:daily|weekly|monthly|\d+)\b|EXPRESS (?:on|off)\b|PRIORITY \d+ \S+ \S|TIMEOUT \d+ [a-z]`,
      String.raw`${rlmRule} (?:internet_group \S|noproject\b)`,
      String.raw`${rlmRule} (?:user|host|group|host_group|internet|project) \S+ id=\d`,
    ),
  ],
  [
    'Sentinel RMS',
    'a Sentinel RMS license file',
    lines(String.raw`\d+ \S+ \S+ (?:LONG|SHORT) (?:NORMAL|TRIAL) (?:NETWORK|STANDALONE)\b`),
  ],
  ['Sentinel LDK', 'a Sentinel LDK (HASP) license file', /<hasp_info>/],
];

/**
 * Recognizes the files of other license managers, some of which look like FlexNet's. A file in which a FlexNet line
 * licenses a feature is FlexNet's, whatever else it has.
 */
export function otherMakerOf(text: string): OtherMaker | undefined {
  if (flexnetFeature.test(text)) return undefined;
  for (const [name, kind, pattern] of signs) {
    const at = text.search(pattern);
    if (at !== -1) return { name, kind, line: lineAt(text, at) };
  }
  return undefined;
}
