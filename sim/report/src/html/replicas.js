"use strict";
/**
 * The replica view: each replica's log, role and ISR membership at the cursor, and the acknowledged records that are not
 * safe. Its size does not depend on the time shown.
 */
faultline.replicas = (run, partition) => {
  const { make, states } = faultline;
  /** The view shows at least this many offsets, and draws single records up to the second number. */
  const [FEWEST, MOST_CELLS] = [12, 48];
  /** Number of colours for leader epochs. */
  const SHADES = 4;

  /** @param {number} count */
  const records = (count) => `${count.toLocaleString("en")} record${count === 1 ? "" : "s"}`;
  const epochs = [...new Set(partition.epochs)];
  const rows = partition.replicas.map((replica) => {
    const lane = run.lanes[replica.lane];
    const cells = { role: make("td", {}), isr: make("td", {}), log: make("div", { className: "log" }), offsets: make("td", { className: "offsets" }) };
    const element = make("tr", {}, make("th", { scope: "row", title: `${lane.name} in ${lane.site}` }, states.serverName(lane), make("small", { textContent: lane.site })), cells.role, cells.isr, make("td", {}, cells.log), cells.offsets);
    return { replica, lane, element, ...cells };
  });
  const [low, high, summary] = [make("span", {}), make("span", {}), make("small", {})];
  const [safety, mirroring] = [make("p", { className: "safety" }), make("p", { className: "safety" })];
  const head = make("tr", {},
    ...["replica", "role", "ISR"].map((textContent) => make("th", { scope: "col", textContent })),
    make("th", { scope: "col" }, make("div", { className: "axis" }, low, make("span", { textContent: "log" }), high)),
    make("th", { scope: "col", className: "offsets", title: "Log end offset and high watermark", textContent: "end / HW" }));
  const element = make("div", { className: "panel replicas" },
    make("h3", {}, partition.name, " ", summary),
    make("table", {}, make("thead", {}, head), make("tbody", {}, ...rows.map((row) => row.element))),
    safety, ...(partition.mirrored.length > 0 ? [mirroring] : []));
  const largest = Math.max(0, ...partition.replicas.map(({ offsets }) => offsets.reduce((most, [, [leo]]) => Math.max(most, leo), 0)));
  element.style.setProperty("--offsets", `${Math.max(`${largest}`.length, 3) * 16 + 22}px`);
  if (partition.resolution_ms > 1) {
    element.append(make("p", { className: "note", textContent: `The offsets are exact at the steps and every ${partition.resolution_ms} ms.` }));
  }

  /**
   * @param {number} at
   * @param {number[]} marked
   */
  const draw = (at, marked) => {
    const exposures = states.valueAt(partition.exposures, at) ?? [];
    const mirrored = states.valueAt(partition.mirrored, at);
    const now = rows.map(({ replica }) => {
      const [leo, hw] = states.valueAt(replica.offsets, at) ?? [0, 0];
      return { leo, hw, standing: states.valueAt(replica.standing, at) ?? null };
    });
    const members = now.filter(({ standing }) => standing);
    const present = members.filter(({ standing }) => standing?.has_log);

    // The window holds every offset at which the replicas differ, and a little of what they share.
    const points = [...present.flatMap(({ leo, hw }) => [leo, hw]), ...exposures.flatMap(({ offsets }) => offsets), ...(mirrored === undefined ? [] : [mirrored])];
    const [least, most] = points.length > 0 ? [Math.min(...points), Math.max(...points)] : [0, 0];
    const from = Math.max(Math.min(least - Math.max(Math.ceil((most - least) / 4), 3), most - FEWEST), 0);
    const to = Math.max(most, from + FEWEST);
    const share = (/** @type {number} */ offset) => (100 * (Math.min(Math.max(offset, from), to) - from)) / (to - from);
    /** @type {(className: string, start: number, end: number, text?: string) => HTMLElement[]} */
    const span = (className, start, end, text = "") => {
      const width = share(end) - share(start);
      if (width <= 0) return [];
      const part = make("span", { className, textContent: width >= 3 * text.length ? text : "" });
      Object.assign(part.style, { left: `${share(start)}%`, width: `${width}%` });
      return [part];
    };
    [low.textContent, high.textContent] = [`${from}`, `${to}`];
    element.style.setProperty("--cell", to - from <= MOST_CELLS ? `${100 / (to - from)}%` : "200%");

    const newest = Math.max(...present.map(({ standing }) => standing?.leads ?? -1), -1);
    rows.forEach(({ replica, lane, element, role, isr, log, offsets }, index) => {
      const { leo, hw, standing } = now[index];
      const state = states.find(lane.states, at)?.state ?? "";
      const isDown = ["down", "removed", "unstarted"].includes(state);
      const leads = isDown ? null : standing?.leads ?? null;
      let [text, tone] = ["follower", ""];
      if (!standing) [text, tone] = ["no replica", "absent"];
      else if (!standing.has_log) [text, tone] = [isDown ? "down, no log" : "no log", "absent"];
      else if (isDown) [text, tone] = ["down", "down"];
      else if (leads !== null) [text, tone] = leads < newest ? [`stale leader, e${leads}`, "grave"] : [`leader, epoch ${leads}`, "leading"];
      if (standing && state === "paused") text = leads === null ? "paused" : `paused leader, e${leads}`;
      element.className = `${tone} ${marked.includes(replica.lane) ? "marked" : ""}`;
      role.textContent = text;
      isr.textContent = !standing ? "" : standing.is_in_sync ? "in" : "out";
      isr.className = standing && !standing.is_in_sync ? "out" : "";
      offsets.textContent = standing?.has_log ? `${leo} / ${hw}` : "";
      if (!standing?.has_log) return log.replaceChildren();

      const parts = standing.parts.map(([start, branch], next) => ({ start, branch, end: standing.parts[next + 1]?.[0] ?? leo }));
      const watermark = make("i", { title: `High watermark ${hw}` });
      watermark.style.left = `${share(hw)}%`;
      log.replaceChildren(
        // Records from before the run have no part.
        ...span("epoch-0", 0, parts[0]?.start ?? leo),
        ...parts.flatMap(({ start, end, branch }) => span(`epoch-${epochs.indexOf(partition.epochs[branch]) % SHADES}`, start, end, `e${partition.epochs[branch]}`)),
        ...parts.flatMap(({ start, end, branch }) => exposures.filter((one) => one.branch === branch).flatMap(({ offsets: [first, last], is_lost }) =>
          span(is_lost ? "lost" : "risk", Math.max(first, start), Math.min(last, end), is_lost ? "lost" : "at risk"))),
        ...(mirrored !== undefined && exposures.length === 0 ? span("risk", mirrored, hw, "unmirrored") : []),
        watermark);
    });

    const inSync = members.filter(({ standing }) => standing?.is_in_sync).length;
    const minIsr = states.valueAt(partition.min_isr, at);
    const hasLeader = rows.some(({ element }) => element.classList.contains("leading"));
    summary.textContent = `${hasLeader ? "" : "no leader, last "}ISR ${inSync} of ${members.length}${minIsr === undefined ? "" : `, min ISR ${minIsr}`}`;
    summary.className = hasLeader && inSync >= (minIsr ?? 0) ? "" : "grave";

    const [lost, atRisk] = [true, false].map((wanted) => exposures.filter(({ is_lost }) => is_lost === wanted).reduce((sum, one) => sum + one.records, 0));
    const isAnyUp = present.length === 0 || rows.some(({ element }) => !element.matches(".down, .absent"));
    safety.replaceChildren("Acknowledged: ", ...[
      ...(lost > 0 ? [make("b", { className: "lost", textContent: `${records(lost)} lost` }), atRisk > 0 ? " " : " (the newest leader lacks them)"] : []),
      ...(atRisk > 0 ? [make("b", { className: "risk", textContent: `${records(atRisk)} at risk` }), lost > 0 ? "" : " (not fully replicated)"] : []),
    ], lost + atRisk > 0 ? "" : isAnyUp ? "nothing lost or at risk" : "every replica is down");
    const behind = Math.max(...present.map(({ hw }) => hw), 0) - (mirrored ?? 0);
    mirroring.replaceChildren(`Mirrored: up to offset ${mirrored ?? 0} `, behind > 0 ? make("b", { className: "risk", textContent: `${records(behind)} behind` }) : "");
  };

  return { element, draw };
};
