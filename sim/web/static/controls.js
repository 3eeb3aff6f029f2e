/** The controls for the settings that decide most failures, and for adding a server. */
const { by, make } = faultline;
const COUNTS = ["1", "2", "3", "4", "5"];
const TIMEOUTS = ["3000", "6000", "9000", "18000", "30000"];
/** @type {[key: string, values: string[]][]} A scenario has only one of the two session timeouts, unless it migrates. */
const SETTINGS = [
  ["acks", ["0", "1", "all"]],
  ["replication.factor", COUNTS],
  ["min.insync.replicas", COUNTS],
  ["unclean.leader.election.enable", ["false", "true"]],
  ["zookeeper.session.timeout.ms", TIMEOUTS],
  ["broker.session.timeout.ms", TIMEOUTS],
];
/** The name of a site that the user adds. */
const NEW_SITE = "witness";

/**
 * Returns the lines that set a value. An idempotent producer accepts only `acks=all`.
 * @param {string} key
 * @param {string} value
 */
const lines = (key, value) => `${key}=${value}${/(^|\.)acks$/.test(key) && value !== "all" ? `\n${key.replace(/acks$/, "enable.idempotence")}=false` : ""}`;

/**
 * @param {Requests["run"][1]} ran
 * @param {(edit: Edit) => void} edit
 */
export const showControls = ({ settings, sites }, edit) => {
  // With several clusters, a key starts with the name of its cluster. The controls are for the first.
  const prefix = Object.keys(settings).find((key) => /(^|\.)min\.insync\.replicas$/.test(key))?.replace("min.insync.replicas", "");
  const own = "min.insync.replicas" in settings ? "" : prefix ?? "";
  const focused = /** @type {HTMLSelectElement} */ (document.activeElement).name;
  by("controls").replaceChildren(...SETTINGS.flatMap(([name, values]) => {
    const key = own + name;
    if (!(key in settings)) return [];
    const all = [...new Set([...values, settings[key]])].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    const select = make("select", { name: key }, ...all.map((textContent) => make("option", { textContent })));
    select.value = settings[key];
    select.onchange = () => edit({ type: "set", settings: lines(key, select.value) });
    return [make("label", {}, make("code", { textContent: key }), select)];
  }));
  [...by("controls").querySelectorAll("select")].find(({ name }) => name === focused)?.focus({ preventScroll: true });

  const form = /** @type {HTMLFormElement} */ (by("server"));
  const [server, site] = form.querySelectorAll("select");
  form.hidden = sites === null;
  site.replaceChildren(...(sites ?? []).map((value) => make("option", { value, textContent: `in ${value}` })));
  if (!sites?.includes(NEW_SITE)) site.append(make("option", { value: NEW_SITE, textContent: "in a new site" }));
  form.onsubmit = (event) => { event.preventDefault(); edit({ type: "add-server", server: server.value, site: site.value }); };

  by("settings").replaceChildren(...Object.entries(settings).map(([key, value]) => make("option", { value: `${key}=${value}` })));
};
