// Steps through the timeline for a lecture. Later events are hidden, so that a class can guess them.
const byId = (id) => document.getElementById(id);
const rows = [...document.querySelectorAll("#timeline li")];
const faults = rows.flatMap((row, i) => (row.querySelector(".fault") ? [i] : []));
const everything = -1;
let current = everything;

// captionOf repeats an event, with the code around the line at which its consumer stands.
function captionOf(words) {
  const number = words.querySelector(".line");
  const caption = document.createElement("div");
  caption.append(...[...words.childNodes].filter((node) => node !== number).map((node) => node.textContent));
  const line = byId(number?.dataset.line);
  if (!line) return caption;
  line.classList.add("at");
  const code = line.parentElement.cloneNode();
  for (const near of [line.previousElementSibling, line, line.nextElementSibling].filter(Boolean)) {
    code.appendChild(near.cloneNode(true)).removeAttribute("id");
  }
  caption.append(code);
  return caption;
}

function show(index) {
  current = Math.min(index, rows.length - 1);
  const row = rows[current];
  rows.forEach((other, i) => {
    other.classList.toggle("later", current !== everything && i > current);
    other.ariaCurrent = i === current ? "step" : null;
  });
  document.body.classList.toggle("guessing", current !== everything && row !== rows.at(-1));
  const shown = [...(row?.querySelectorAll(".words") ?? [])].filter((words) => words.offsetParent);
  document.querySelectorAll(".at").forEach((line) => line.classList.remove("at"));
  byId("caption").replaceChildren(...shown.map(captionOf));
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
if (document.body.classList.contains("veiled")) {
  show(0);
  scrollTo(0, 0);
  document.body.classList.remove("veiled");
} else {
  show(everything);
}
