const ring = 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18z';

const paths = {
  overview: 'M3 12h4l3-7 4 14 3-7h4',
  seats: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  holders: 'M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM5 20c1-6 13-6 14 0',
  usage: 'M4 20h16M7 16v-5M12 16V5M17 16V8',
  license: 'M6 3h8l5 5v13H6zM10 12h5M10 16h5',
  policy: 'M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM9 15a2 2 0 1 0 0 4 2 2 0 0 0 0-4z',
  servers: 'M4 4h16v6H4zM4 14h16v6H4zM7 7h1M7 17h1',
  groups: 'M9 5a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM3 19c1-6 11-6 12 0M16 5a3 3 0 0 1 0 6M18 15c2 1 3 2 3 4',
  administrators: 'M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6zM9 12l2 2 4-4',
  keys: 'M8 12a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM11 13l9-9M18 6l3 3M15 9l2 2',
  audit: `${ring}M12 7v5l3 2`,
  search: 'M11 5a6 6 0 1 0 0 12 6 6 0 0 0 0-12zM16 16l4 4',
  menu: 'M4 6h16M4 12h16M4 18h16',
  remove: 'M9 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM2 20c1-6 13-6 14 0M17 8l5 5M22 8l-5 5',
  theme: `${ring}M12 3v18M12 8h8M12 12h9M12 16h8`,
  calendar: 'M4 6h16v14H4zM4 11h16M8 3v5M16 3v5',
  lock: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  good: `${ring}M8 12l3 3 5-6`,
  info: `${ring}M12 8v.1M12 12v4`,
  warning: 'M12 3l10 17H2zM12 10v3M12 16.5v.1',
  critical: `${ring}M9 9l6 6M15 9l-6 6`,
};

/** Decoration: the text beside it says the same. */
export function Icon({ name }: { readonly name: keyof typeof paths }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}
