// Steps through the timeline for a lecture. Later events are hidden, so that a class can guess them.
const byId = (id) => document.getElementById(id);
const rows = [...document.querySelectorAll("#timeline li")];
const faults = rows.flatMap((row, i) => (row.querySelector(".fault") ? [i] : []));
const everything = -1;
let current = everything;

function show(index) {
  current = Math.min(index, rows.length - 1);
  const row = rows[current];
  rows.forEach((other, i) => {
    other.classList.toggle("later", current !== everything && i > current);
    other.ariaCurrent = i === current ? "step" : null;
  });
  document.body.classList.toggle("guessing", current !== everything && row !== rows.at(-1));
  const shown = [...(row?.querySelectorAll(".words") ?? [])].filter((words) => words.offsetParent);
  byId("caption").replaceChildren(
    ...shown.map(({ textContent }) => Object.assign(document.createElement("span"), { textContent })),
  );
  byId("position").textContent = row ? `${current + 1} of ${rows.length}` : "or arrow keys";
  row?.scrollIntoView({ block: "center" });
}

const actions = {
  back: () => show(Math.max(0, current - 1)),
  next: () => show(current + 1),
  fault: () => show(faults.find((i) => i > current) ?? faults[0]),
  all: () => show(everything),
};
for (const [id, action] of Object.entries(actions)) byId(id).addEventListener("click", action);

document.addEventListener("keydown", (event) => {
  const action = { ArrowLeft: actions.back, ArrowRight: actions.next, Escape: actions.all }[event.key];
  const modified = event.altKey || event.ctrlKey || event.metaKey || event.shiftKey;
  if (!action || modified || event.target.matches("input")) return;
  event.preventDefault();
  action();
});
document.addEventListener("change", () => show(current));

byId("fault").hidden = faults.length === 0;
byId("controls").hidden = false;
show(everything);
