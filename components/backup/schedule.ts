// Validates systemd calendar events, and converts cron schedules to them.
// https://www.freedesktop.org/software/systemd/man/latest/systemd.time.html#Calendar%20Events

const shorthand = /^(minutely|hourly|daily|weekly|monthly|yearly|ann?ually|quarterly|(semi|bi)-?annually)$/i;
const days = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];
const day = `(${days.flatMap((name) => [name, name.slice(0, 3)]).join("|")})`;
const weekdays = new RegExp(`^${day}((,|\\.\\.|-)${day})*,?$`, "i");

/** Returns the reason why systemd would reject the schedule. Only a machine can check the name of a time zone. */
export function scheduleProblem(schedule: string): string | undefined {
  if (isCalendarEvent(schedule)) return undefined;
  const converted = fromCron(schedule.trim());
  const advice =
    converted === undefined
      ? "examples: hourly, 00/6:00, Mon..Fri 03:30"
      : `it is a cron schedule; use "${converted}" instead`;
  return `${JSON.stringify(schedule)} is not a systemd calendar expression; ${advice}`;
}

function isCalendarEvent(text: string): boolean {
  const words = text.trim().split(/ +/);
  const last = words[words.length - 1];
  if (words.length > 1 && /^[A-Z][\w/+-]*$|^utc$/.test(last) && !weekdays.test(last)) words.pop();
  if (words.length === 1 && shorthand.test(words[0])) return true;
  for (const isPart of [(word: string) => weekdays.test(word), isDate, isTime])
    if (words.length > 0 && isPart(words[0])) words.shift();
  return words.length === 0;
}

function isDate(text: string): boolean {
  const [, year = "*", month, monthDay] = /^(?:([^-~]+)-)?([^-~]+)[-~]([^-~]+)$/.exec(text) ?? [];
  return month !== undefined && isField(year, 0, 2199) && isField(month, 1, 12) && isField(monthDay, 1, 31);
}

function isTime(text: string): boolean {
  const [hour, minute, second = "0", ...rest] = text.split(":");
  const wholeSeconds = second.replaceAll(/\/0\.\d+/g, "/1").replaceAll(/(?<=\d)\.\d+/g, "");
  return (
    minute !== undefined &&
    rest.length === 0 &&
    isField(hour, 0, 23) &&
    isField(minute, 0, 59) &&
    isField(wholeSeconds, 0, 59)
  );
}

function isField(text: string, min: number, max: number): boolean {
  const isItem = (item: string): boolean => {
    const [, from, to = from, step = "1"] = /^(\d+)(?:\.\.(\d+))?(?:\/(\d+))?$/.exec(item) ?? [];
    return min <= Number(from) && Number(from) <= Number(to) && Number(to) <= max && Number(step) > 0;
  };
  return text === "*" || text.split(",").every(isItem);
}

function fromCron(text: string): string | undefined {
  if (text.startsWith("@")) return [text.slice(1).replace("midnight", "daily")].find((name) => shorthand.test(name));
  const fields = text.split(/\s+/);
  if (fields.length !== 5) return undefined;
  const [minute, hour, monthDay, month] = [0, 0, 1, 1].map((first, i) =>
    fields[i].replaceAll("-", "..").replaceAll("*/", `${first}/`),
  );
  // If both are set, cron runs on either day, and systemd only on a day that matches both.
  if (monthDay !== "*" && fields[4] !== "*") return undefined;
  const date = month === "*" && monthDay === "*" ? "" : `*-${month}-${monthDay} `;
  const time = [hour, minute].map((field) => field.replace(/^\d\b/, "0$&")).join(":");
  const converted = `${fields[4] === "*" ? "" : `${cronWeekdays(fields[4])} `}${date}${time}`;
  return isCalendarEvent(converted) ? converted : undefined;
}

/** A cron week starts on Sunday, but a range of systemd cannot. */
function cronWeekdays(field: string): string {
  return field
    .replaceAll(/\b[0-7]\b/g, (number) => days[Number(number) % 7].slice(0, 3))
    .replaceAll(/\bsun-/gi, "Sun,Mon-")
    .replaceAll("-", "..");
}
