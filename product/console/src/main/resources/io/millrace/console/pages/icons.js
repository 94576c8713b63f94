// Line drawings on a grid of 20 by 20. They always stand beside a text.
import { svg } from './dom.js';

/** @type {Values} */
const PATHS = {
  overview: 'M3 3h6v8H3zM12 3h5v4h-5zM12 10h5v7h-5zM3 14h6v3H3z',
  flow: 'M2 8h4v4H2zM14 3h4v4h-4zM14 13h4v4h-4zM6 10c5 0 3-5 8-5M6 10c5 0 3 5 8 5',
  find: 'M8.5 3a5.5 5.5 0 1 0 .01 0M12.5 12.5L17 17',
  topics: 'M3 4h14v4H3zM3 12h14v4H3zM7 4v4M11 4v4M7 12v4',
  messages: 'M3 4.5h14v11H3zM3 5l7 6 7-6',
  schemas: 'M7.5 3C4 3 7 10 3 10c4 0 1 7 4.5 7M12.5 3C16 3 13 10 17 10c-4 0-1 7-4.5 7',
  groups: 'M8 3.5a3 3 0 1 0 .01 0M2.5 17c0-6 11-6 11 0M14 4a2.8 2.8 0 0 1 0 5.2M15.5 13c1.4.7 2 2 2 4',
  connectors: 'M7 2.5V6M13 2.5V6M4.5 6h11v3a5.5 5 0 0 1-11 0zM10 14v4',
  tables: 'M3 4h14v12H3zM3 8h14M3 12h14M8 4v12',
  cluster: 'M3 3.5h14V9H3zM3 11.5h14V17H3zM6 6.2h1M6 14.2h1',
  clients: 'M3 4h14v9.5H3zM7 17h6M10 13.5V17',
  changes: 'M10 2.5a7.5 7.5 0 1 0 .01 0M10 6v4.5l3 1.5',
  access: 'M4.5 9h11v8h-11zM7 9V6a3 3 0 0 1 6 0v3M10 12v2',
  producer: 'M3 10h10M10 6l4 4-4 4M17 4v12',
  query: 'M3 4h14l-5.5 6.5V15l-3 2v-6.5z',
  good: 'M10 2.5a7.5 7.5 0 1 0 .01 0M6.5 10.2l2.5 2.5 4.5-5',
  partial: 'M10 2.5a7.5 7.5 0 1 0 .01 0M10 9.5V14M10 6.3v.2',
  warning: 'M10 3l8 14H2zM10 8v4M10 14.4v.2',
  error: 'M10 2.5a7.5 7.5 0 1 0 .01 0M7.3 7.3l5.4 5.4M12.7 7.3l-5.4 5.4',
};

/** @param {string} name */
export const icon = name => svg('svg', { class: 'icon', viewBox: '0 0 20 20', 'aria-hidden': 'true' }, svg('path', { d: PATHS[name] }));
