// Addresses of pages, which can be shared: #/stock/TEAPOT?warehouse=2

/** @typedef {{path: string[], query: URLSearchParams}} Address */

/** What stands in the query of a link; what is empty, 0 or false is left out. @typedef {Record<string, string | number | boolean | undefined>} Query */

/** @param {string[]} path @param {Query} [query] */
export function href(path, query = {}) {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value) {
      parameters.set(name, value === true ? '1' : String(value));
    }
  }
  return `#/${path.map(encodeURIComponent).join('/')}${parameters.size > 0 ? `?${parameters}` : ''}`;
}

/** Without a warehouse, or with 0, the page shows the current store, or else the first warehouse that has the SKU. @param {string} sku @param {number} warehouse */
export function stockHref(sku, warehouse) {
  return href(['stock', sku], { warehouse });
}

/** Whether the browser shows this address. @param {Address} address */
export function isOpen({ path, query }) {
  const shown = parse(location.hash);
  return shown !== null && href(shown.path, Object.fromEntries(shown.query)) === href(path, Object.fromEntries(query));
}

/** Null: it is none. @param {string} hash @returns {Address | null} */
export function parse(hash) {
  const [path, ...query] = hash.replace(/^#?\/?/, '').split('?');
  try {
    return { path: path.split('/').map(decodeURIComponent), query: new URLSearchParams(query.join('?')) };
  } catch {
    return null; // a % that stands for nothing
  }
}
