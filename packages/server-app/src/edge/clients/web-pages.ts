import { type PageRight, rightOfPage, type WebCaller, type WebSite } from '@lic/protocol/internal/api';

/** Applies the rule for web pages to this server. */
export interface WebPages {
  rightOf(caller: WebCaller): PageRight;
}

/** The options and the roster are read at each use, since the configuration and the license may be reloaded. */
export function webPagesOf(options: Pick<WebSite, 'origins' | 'listen'>, roster: Pick<WebSite, 'servers'>): WebPages {
  return {
    rightOf: (caller) =>
      rightOfPage(caller, { origins: options.origins, listen: options.listen, servers: roster.servers }),
  };
}
