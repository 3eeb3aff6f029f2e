/** Keeps the state of a view for a reload. It stays in this tab of this browser. */

/**
 * Returns whether the state was stored. A browser may refuse any, or one of more than about 5 MB.
 * @param {string} view
 * @param {object} state
 */
export const remember = (view, state) => {
  try {
    sessionStorage.removeItem(view);
    sessionStorage.setItem(view, JSON.stringify(state));
    return true;
  } catch {
    return false;
  }
};

/**
 * Returns the stored state of a view, or `null`.
 * @param {string} view
 */
export const recall = (view) => {
  try {
    return JSON.parse(sessionStorage.getItem(view) ?? "null");
  } catch {
    return null;
  }
};

export const FORGETFUL = "This browser does not store the view, so a reload would discard it. Share or save it first.";
