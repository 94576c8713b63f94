package io.millrace.compat.console;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.compat.ForkedCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Headless Chromium with one page, driven by the Chrome DevTools Protocol. */
final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ForkedCommand.Running chromium;
    private final HttpClient http = HttpClient.newHttpClient();
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> commands = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final WebSocket socket;
    private final String session;

    /** @param profile an empty directory */
    Browser(Path profile) throws IOException {
        chromium = ForkedCommand.of(List.of(
                        "chromium",
                        "--headless=new",
                        "--no-sandbox", // it does not start as root otherwise; it opens only the console
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--no-first-run",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank"))
                .start();
        Path port = profile.resolve("DevToolsActivePort");
        await("Chromium")
                .atMost(PATIENCE)
                .until(() -> Files.exists(port) && Files.readAllLines(port).size() > 1);
        List<String> lines = Files.readAllLines(port);
        socket = http.newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1)), new Messages())
                .join();
        String target = send("Target.createTarget", "", Map.of("url", "about:blank"))
                .get("targetId")
                .asText();
        session = send("Target.attachToTarget", "", Map.of("targetId", target, "flatten", true))
                .get("sessionId")
                .asText();
        send("Page.enable", session, Map.of());
        send("Runtime.enable", session, Map.of());
        send("Log.enable", session, Map.of());
    }

    /** Reads messages, which may come in parts. */
    private final class Messages implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                accept(text.toString());
                text.setLength(0);
            }
            from.request(1);
            return CompletableFuture.completedStage(null);
        }
    }

    private void accept(String message) {
        try {
            JsonNode json = JSON.readTree(message);
            CompletableFuture<JsonNode> command =
                    commands.remove(json.path("id").asInt());
            String method = json.path("method").asText();
            if (command != null) {
                command.complete(json);
            } else if (method.equals("Runtime.exceptionThrown") || method.equals("Log.entryAdded")) {
                errors.add(json.get("params").toString());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode send(String method, String toSession, Map<String, Object> parameters) {
        int id = lastId.incrementAndGet();
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        commands.put(id, answer);
        ObjectNode command = JSON.createObjectNode().put("id", id).put("method", method);
        command.set("params", JSON.valueToTree(parameters));
        if (!toSession.isEmpty()) {
            command.put("sessionId", toSession);
        }
        socket.sendText(command.toString(), true).join();
        JsonNode result =
                answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        if (result.has("error")) {
            throw new IllegalStateException(method + ": " + result.get("error"));
        }
        return result.get("result");
    }

    void open(String address) {
        send("Page.navigate", session, Map.of("url", address));
    }

    /** Evaluates JavaScript in the page. */
    JsonNode evaluate(String script) {
        JsonNode result = send(
                "Runtime.evaluate", session, Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
        if (result.has("exceptionDetails")) {
            throw new IllegalStateException(script + ": " + result.get("exceptionDetails"));
        }
        return result.get("result").path("value");
    }

    /** Waits until the page, or the dialog in front of it, shows a text. */
    void awaitText(String text) {
        await(text).atMost(PATIENCE).pollInterval(Duration.ofMillis(100)).until(() -> text().contains(text));
    }

    String text() {
        return evaluate("(document.querySelector('dialog[open]') ?? document.body).innerText")
                .asText();
    }

    /** Presses the button or link with a label, as soon as there is one. */
    void press(String label) {
        String script = """
            (() => {
              const place = document.querySelector('dialog[open]') ?? document;
              const found = [...place.querySelectorAll('button, a')].find(each => each.textContent.trim() === %s);
              found?.click();
              return found != null;
            })()""".formatted(quoted(label));
        await(label)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> evaluate(script).asBoolean());
    }

    /** Enters a value into the field with a label. */
    void enter(String label, String value) {
        String script = """
            (() => {
              const place = document.querySelector('dialog[open]') ?? document;
              const field = [...place.querySelectorAll('label')].find(each => each.firstChild.textContent === %s)
                .querySelector('input, select, textarea');
              field.value = %s;
              field.dispatchEvent(new Event('input', { bubbles: true }));
              field.dispatchEvent(new Event('change', { bubbles: true }));
            })()""".formatted(quoted(label), quoted(value));
        evaluate(script);
    }

    private static String quoted(String text) {
        return JSON.getNodeFactory().textNode(text).toString();
    }

    /** Errors that the browser has reported: exceptions, violations of the content security policy, failed requests. */
    List<String> errors() {
        return new ArrayList<>(errors);
    }

    @Override
    public void close() {
        socket.abort();
        http.close();
        chromium.process().destroy();
        chromium.result(PATIENCE);
    }
}
