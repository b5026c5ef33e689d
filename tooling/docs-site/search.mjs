// How the site's search reads pages and queries. The browser gets each function as text, so none may use anything outside itself.

/** Splits a text into words. A code such as NO_SEATS is one word. @param {string} text */
const tokenize = (text) => text.split(/[^\p{L}\p{N}_]+/u);

/** Drops a filler word, and cuts the ending off any other. A stem begins its word, so results can highlight it. @param {string} term */
const processTerm = (term) => {
  const word = term.toLowerCase();
  const fillers =
    /^(an?|and|are|as|at|be|by|can|do|does|for|from|how|i|in|is|it|my|of|on|or|our|s|t|the|to|we|what|where|with|you|your)$/;
  if (fillers.test(word)) return null;
  // In capitals, SERVER_LOST is no completion of "server".
  if (word.includes('_')) return word.toUpperCase();
  return word
    .replace(/(?<=..[^su])s$/, '')
    .replace(/(?<=.{4})(ations?|ing|ed|al)$|(?<=.{3})(ing|(?<!e)ed)$/, '')
    .replace(/(?<=.{4})(ate?|ie|[eiy])$|(?<=.{3})e$/, '')
    .replace(/(?<=..([bgmnpt]))\1$/, '');
};

/** Splits a query into words, and adds the manual's words for those that other products use. @param {string} query */
const tokenizeQuery = (query) => {
  /** @type {readonly (readonly [RegExp, string])[]} */
  const synonyms = [
    [/\b(computer|pc|workstation|laptop|device)s?\b/, 'machine'],
    [/\b(move|moving|transfer)\b/, 'rehost replace'],
    [/\b(node|machine|host).?lock|\bstandalone\b/, 'single seat'],
    [/\b(concurrent|network) licen/, 'floating'],
    [/\blicence/, 'license'],
    [/\b(evaluation|eval|demo)\b/, 'trial'],
    [/\bperpetual\b/, 'permanent'],
    [/\b(serial|(activation|product) (code|key))\b/, 'license key'],
    [/\b(fingerprint|(hardware|machine) id|mac address)\b/, 'host id'],
    [/\b(offline|roam|commut)/, 'borrow'],
    [/\b(air.?gap|no internet)/, 'offline machine'],
    [/\b(pay.per.use|pay.as.you.go|usage.based|consumption|credits)\b/, 'metered'],
    [/\b(payment|billing|e.?commerce|paypal|paddle)/, 'shop'],
    [/\b(kick|evict|force)/, 'revoke remove'],
    [/\bwho\b.*\b(us(es|ing)|has|holds)\b/, 'holders'],
    [/\b(team|department)s?\b/, 'group'],
    [/\b(sso|sign.?on|log.?in|saml|oauth|oidc)\b/, 'sign-in openid'],
    [/\b(down|outage|crash|troubleshoot)/, 'fails'],
    [/\b(high availability|ha|redundan\w+|cluster)\b/, 'triad failure'],
    [/\b(requirement|capacity|ram\b)/, 'sizing'],
    [/\b(docker|podman)\b/, 'container'],
    [/\b(k8s|openshift)\b/, 'kubernetes'],
    [/\buninstall/, 'remove purge'],
    [/\bnotif/, 'alert'],
    [/\bemail/, 'mail'],
    [/\bssl\b/, 'tls'],
    [/\b(piracy|crack|copy protection)/, 'pirate security'],
    [/\b(flexlm|flexera|lmgrd|lmutil)\b/, 'flexnet'],
    [/\b(quick.?start|tutorial)/, 'getting started'],
  ];
  const text = query.toLowerCase();
  const added = synonyms.filter(([pattern]) => pattern.test(text)).map(([, words]) => words);
  return [...new Set([text, ...added].join(' ').split(/[^\p{L}\p{N}_]+/u))];
};

/** Ranks the guides first, then the reference, and pages about the code last. @param {string} id @param {string} term */
const boostDocument = (id, term) => {
  // These pages define the codes that users look up.
  if (term.includes('_') && /\/(denials|notices|clientErrorCodes)\./.test(id)) return 5;
  if (/^\/docs\/(embed|run|sell)\//.test(id)) return 2;
  if (/\/api\/.*(interfaces|aliases|variables)|^\/(labs|CHANGELOG)/.test(id)) return 0.3;
  return /\/(api|internals)\/|^\/(packages|apps|tooling)\//.test(id) ? 0.6 : 1;
};

/** Adds a page's file name, such as "getting-started", to its first section. @param {Record<string, any>} section @param {string} field */
const extractField = (section, field) => {
  if (field !== 'file') return section[field];
  return section['titles'].length === 0 ? /([^/]*)(\.html|\/)#/.exec(section['id'])?.[1] : undefined;
};

/** The options for MiniSearch. A section need not have all words of a query, but ranks higher with each. */
export const miniSearch = {
  options: { fields: ['title', 'titles', 'text', 'file'], extractField, tokenize, processTerm },
  searchOptions: {
    tokenize: tokenizeQuery,
    boostDocument,
    boost: { title: 4, text: 2, titles: 1, file: 2 },
    // Short stems begin and resemble too many other words.
    prefix: (/** @type {string} */ term) => term.length > 3,
    fuzzy: (/** @type {string} */ term) => (term.length > 6 ? 1 : false),
  },
};
