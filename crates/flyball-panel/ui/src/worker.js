// Runs the engine beside the page. The first message has the WebAssembly module, and each later one a request.

/** @type {Promise<WebAssembly.Module>} */
let compiled
/** @type {Promise<WebAssembly.Instance> | null} */
let instance = null

const page = { progress: (/** @type {number} */ percent) => postMessage(percent) }

onmessage = async ({ data }) => {
  if (ArrayBuffer.isView(data)) {
    compiled = WebAssembly.compile(/** @type {BufferSource} */ (data))
    return
  }
  try {
    instance ??= compiled.then((module) => WebAssembly.instantiate(module, { page }))
    const { memory, reserve, respond, result } = /** @type {any} */ ((await instance).exports)
    const request = new TextEncoder().encode(data.text)
    // Memory that grows gets a new buffer, so the calls come first.
    const address = reserve(request.length) >>> 0
    new Uint8Array(memory.buffer, address, request.length).set(request)
    const length = respond()
    const from = result() >>> 0
    postMessage({ id: data.id, text: new TextDecoder().decode(new Uint8Array(memory.buffer, from, length)) })
  } catch (error) {
    // After a trap its memory can't be trusted.
    instance = null
    postMessage({ id: data.id, text: `-the simulator has failed (${error})` })
  }
}
