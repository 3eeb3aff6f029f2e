/** Shows one view at a time. The URL's fragment names it, so that Back and Forward work. */
const { by } = faultline;

/** @typedef {"start" | "audit" | "experiment"} ViewName */
const NAMES = /** @type {ViewName[]} */ (["start", "audit", "experiment"]);

/** @param {ViewName} name */
const tab = (name) => /** @type {HTMLElement} */ (document.querySelector(`nav a[href="#${name}"]`));

/**
 * Shows a view, and leaves the URL as it is.
 * @param {ViewName} shown
 */
export const reveal = (shown) => {
  const isChange = by(`view-${shown}`).hidden;
  tab(shown).hidden = false;
  for (const name of NAMES) {
    by(`view-${name}`).hidden = name !== shown;
    tab(name).ariaCurrent = name === shown ? "page" : null;
  }
  if (!isChange) return;
  by(`view-${shown}`).focus({ preventScroll: true });
  scrollTo(0, 0);
};

/**
 * Shows a view, as a new entry of the history.
 * @param {ViewName} name
 */
export const show = (name) => {
  if (location.hash !== `#${name}`) history.pushState(null, "", `#${name}`);
  reveal(name);
};

/** Shows the view that the URL names, or else the start. Returns the fragment if it is a shared link or an empty view. */
export const route = () => {
  const fragment = location.hash.slice(1);
  const name = NAMES.find((one) => one === fragment);
  const isReady = name !== undefined && !tab(name).hidden;
  reveal(isReady ? name : "start");
  return isReady ? null : fragment;
};
