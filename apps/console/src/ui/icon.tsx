// Line icons on a grid of 24. They are decoration: the text beside an icon names the thing.

const circle = (x: number, y: number, r: number): string =>
  `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;

const PATHS = {
  ladder: 'M3 20v-5h6v-5h6V5h6v15z',
  list: 'M9 6h12M9 12h12M9 18h12M4 6h.1M4 12h.1M4 18h.1',
  sliders: `M3 7h10M19 7h2M3 17h2M11 17h10${circle(16, 7, 3)}${circle(8, 17, 3)}`,
  archive: 'M3 4h18v5H3zM5 9v11h14V9M10 13h4',
  key: `${circle(8, 15, 5)}M11.5 11.5 20 3M17 6l3 3`,
  clock: `${circle(12, 12, 9)}M12 7v5l3 2`,
  lock: 'M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4',
  users: `${circle(9, 8, 4)}M2 21a7 6 0 0 1 14 0M17 4.5a4 4 0 0 1 0 7M19 16a6 6 0 0 1 3 5`,
  folder: 'M3 5h6l2 3h10v11H3z',
  file: 'M6 3h8l5 5v13H6zM14 3v5h5',
  plus: 'M12 5v14M5 12h14',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 14h10l1-14',
  edit: 'M4 20l1-5L16 4l4 4L9 19z',
  search: `${circle(11, 11, 7)}M16 16l5 5`,
  close: 'M6 6l12 12M18 6 6 18',
  check: 'M5 13l5 5L20 7',
  warning: 'M12 3l10 18H2zM12 10v5M12 18h.1',
  info: `${circle(12, 12, 9)}M12 11v5M12 8h.1`,
  refresh: 'M20 12a8 8 0 1 1-3-6.2L20 8M20 3v5h-5',
  theme: `${circle(12, 12, 9)}M12 3v18M14 4v16M16 5v14M18 6v12`,
  leave: 'M10 4H4v16h6M10 12h11M17 8l4 4-4 4',
  star: 'M12 3l2.8 6 6.2.8-4.6 4.4 1.2 6.3L12 17.4l-5.6 3.1 1.2-6.3L3 9.8 9.2 9z',
  bolt: 'M13 2 4 14h7l-1 8 10-13h-7z',
  pause: 'M8 5v14M16 5v14',
  play: 'M7 4l13 8-13 8z',
  more: `${circle(5, 12, 1)}${circle(12, 12, 1)}${circle(19, 12, 1)}`,
} as const;

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
