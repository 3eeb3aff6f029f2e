/** Starts the site, opens shared links, and restores a view after a reload. */
import { followAudit, restoreAudit } from "./audit.js";
import { requests } from "./engine.js";
import { followExperiment, restoreExperiment } from "./experiment.js";
import { list } from "./start.js";
import { route } from "./views.js";

// A link's build is compared with this one, which the catalogue names.
const listed = list(requests(new AbortController().signal)("catalogue", {}));

const follow = () => {
  const missing = route();
  if (missing === "experiment") restoreExperiment();
  else if (missing === "audit") restoreAudit();
  else if (missing?.startsWith("audit")) followAudit(missing);
  else if (missing) followExperiment(missing, listed);
};
addEventListener("hashchange", follow);
follow();
