import { io } from "./socket.io/socket.io.esm.min.js"

const byId = (id) => document.getElementById(id)

/** Creates an element. Strings become text and never HTML, so a message cannot inject markup. */
const element = (tag, className, ...children) => {
  const result = document.createElement(tag)
  result.className = className
  result.append(...children)
  return result
}

/** Shows the name of a process, in a colour that is the same in all tabs. */
const badge = (name) => {
  const result = element("span", "badge", name)
  const sum = [...name].reduce((total, letter) => total + letter.codePointAt(0), 0)
  result.style.setProperty("--hue", sum * 110 % 360)
  return result
}

const clock = (date) => date.toLocaleTimeString("en-GB")

const socket = io({ transports: ["websocket"] })

// The status

/** All processes that this page has seen. It keeps showing those that are gone. */
const seenProcesses = new Set()
let partyMode = false

const showMembers = (status) => {
  for (const name of status.members) seenProcesses.add(name)
  const rows = [...seenProcesses].sort().map((name) => {
    if (!status.members.includes(name)) return element("li", "row gone", badge(name), "gone")
    return element("li", "row", badge(name), name === status.process ? "serves this tab" : "running")
  })
  byId("members").replaceChildren(...rows)
}

const showFlag = () => {
  byId("party-mode").checked = partyMode
  document.body.classList.toggle("party", partyMode)
}

socket.on("status", (status) => {
  document.body.classList.remove("offline")
  byId("connection").replaceChildren("Served by ", badge(status.process))
  byId("kill").textContent = `kill -9 ${status.pid}`
  showMembers(status)
  partyMode = status.partyMode
  showFlag()
  if (status.lastRun !== undefined) {
    const { process, scheduledAt } = status.lastRun
    byId("last-run").replaceChildren("Last run by ", badge(process), ` at ${clock(new Date(scheduledAt))}`)
  }
})

socket.on("disconnect", () => {
  document.body.classList.add("offline")
  byId("connection").replaceChildren("Connection lost. Reconnecting…")
})

// The chat

const names = ["Ada", "Alan", "Barbara", "Edsger", "Grace", "Leslie", "Margaret", "Radia"]
byId("user").value = names[Math.floor(Math.random() * names.length)]

const addToChat = (entry) => {
  const messages = byId("messages")
  const isAtEnd = messages.scrollHeight - messages.scrollTop - messages.clientHeight < 40
  messages.append(entry)
  if (messages.childElementCount > 200) messages.firstElementChild.remove()
  if (isAtEnd) messages.scrollTop = messages.scrollHeight
}

socket.on("message", ({ process, text, user }) => {
  const heading = element("div", "", element("b", "", user), " via ", badge(process))
  addToChat(element("article", user === byId("user").value.trim() ? "own" : "", heading, element("p", "", text)))
})

socket.on("gap", () => addToChat(element("p", "note", "Some messages may be missing here.")))
socket.io.on("reconnect", () => addToChat(element("p", "note", "Reconnected. Some messages may be missing here.")))

byId("say").addEventListener("submit", (event) => {
  event.preventDefault()
  socket.emit("say", { user: byId("user").value, text: byId("text").value })
  byId("text").value = ""
})

// The flag

byId("party-mode").addEventListener("change", async (event) => {
  const response = await fetch("/flags/party-mode", {
    method: "PUT",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ enabled: event.target.checked })
  }).catch(() => undefined)
  // After a success, the next status shows the flag. After a failure, move the switch back.
  if (!response?.ok) showFlag()
})

// The rate limit

let refillTimer

const showReceipt = (className, ...children) => {
  byId("receipt").className = className
  byId("receipt").replaceChildren(...children)
}

const showCups = (remaining) => {
  for (const [index, cup] of [...byId("cups").children].entries()) cup.classList.toggle("empty", index >= remaining)
}

byId("order").addEventListener("click", async () => {
  const response = await fetch("/coffee", { method: "POST" }).catch(() => undefined)
  const isDecided = response?.status === 200 || response?.status === 429
  if (!isDecided) return showReceipt("refused", "The order has failed. Please try again.")

  const remaining = Number(response.headers.get("x-ratelimit-remaining"))
  const seconds = Number(response.headers.get("x-ratelimit-reset"))
  showCups(remaining)
  if (response.ok) showReceipt("", "Brewed by ", badge((await response.json()).servedBy), `, ${remaining} left`)
  else showReceipt("refused", `Too many requests. Come back in ${seconds} s.`)

  clearTimeout(refillTimer)
  refillTimer = setTimeout(() => {
    showCups(Infinity)
    showReceipt("", "All your tabs share five coffees a minute.")
  }, seconds * 1000)
})
