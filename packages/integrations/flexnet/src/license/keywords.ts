/** Keywords that begin lines, each with the fewest words that follow. */
export const wordsMin: Readonly<Record<string, number>> = {
  SERVER: 2,
  VENDOR: 1,
  DAEMON: 1,
  USE_SERVER: 0,
  FEATURE: 5,
  INCREMENT: 5,
  UPGRADE: 6,
  PACKAGE: 2,
};
export const lineKeywords: ReadonlySet<string> = new Set(Object.keys(wordsMin));

const toPolicy = (whose: string): string =>
  `In lic, the allowed ${whose} are listed in the policy, not in the license. All ${whose} can check out these seats until you restrict access in the policy. To convert the INCLUDE lines, run "lic import flexnet-options --license".`;

/** Why a keyword of a FEATURE, INCREMENT, UPGRADE or PACKAGE line has no counterpart in the terms. */
export const withoutCounterpart: Readonly<Record<string, string>> = {
  ASSET_INFO: 'This keyword was omitted, because lic licenses have no field for administrator comments.',
  AUTH: 'The FlexNet signature is not needed. "lic sign" creates a new one.',
  CAPACITY: 'lic does not count seats by machine capacity. Each checkout takes as many seats as the product requests.',
  CK: 'The FlexNet checksum is not needed. "lic sign" signs the whole license.',
  DIST_INFO: 'This keyword was omitted, because lic licenses have no field for distributor comments.',
  FLOAT_OK: 'lic does not support dongles. The seats become floating seats that need no dongle.',
  HOST_BASED: toPolicy('hosts'),
  ISSUED: 'This date was used only to determine which lines are superseded. "lic sign" sets a new issue date.',
  ISSUER: 'This keyword was omitted, because the issuer of a lic license is always the vendor who signs it.',
  LICENSE_KEY: 'The FlexNet signature is not needed. "lic sign" creates a new one.',
  ONE_TS_OK: 'This keyword is not needed: lic always allows checkouts from terminal servers.',
  PLATFORMS: 'lic does not restrict seats by platform. They can be used on any platform.',
  SIGN: 'The FlexNet signature is not needed. "lic sign" creates a new one.',
  SIGN2: 'The FlexNet signature is not needed. "lic sign" creates a new one.',
  SN: 'lic has one id for the whole license. Set it with "lic sign --id".',
  SORT: 'lic has no sort order. This value was used only to find the first FEATURE line.',
  TS_OK: 'This keyword is not needed: lic always allows checkouts from terminal servers.',
  TZ: 'lic does not restrict seats by time zone. They can be used in any time zone.',
  USER_BASED: toPolicy('users'),
  USER_INFO: 'This keyword was omitted, because lic licenses have no field for administrator comments.',
  VENDOR_INFO:
    'This keyword was omitted, because lic licenses have no field for vendor comments. If the product needs the value, add it to vendorData.',
  VM_PLATFORMS: 'lic does not restrict seats to physical or virtual machines. They can be used on both.',
};

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));

/** Keywords of licensing lines that the terms use. */
export const usedOfEntries = words(
  'BORROW DUP_GROUP HOSTID LINGER NOTICE OVERDRAFT START SUITE_DUP_GROUP SUPERSEDE SUPERSEDE_SIGN VENDOR_STRING',
);

/** The same for PACKAGE lines. */
export const usedOfPackages = words('COMPONENTS OPTIONS SUPERSEDE SUPERSEDE_SIGN');
