/**
 * Returns the `Diagnosis` for a warning about data that the application's schema cannot read. The node reports it as
 * the problem `UnreadableData` in its status document.
 *
 * @param about the name of the topic or the collection
 * @param text the message for the status document. Unlike the log line, it must not quote the application's data
 */
export const unreadableData = (about: string, text: string) => ({
  kind: "UnreadableData",
  about,
  text,
  remedy: "Make the schema read the values of all running versions of the application"
})
