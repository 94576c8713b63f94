package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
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
import java.util.Set;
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
    private final Set<String> loaded = ConcurrentHashMap.newKeySet();
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> commands = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final WebSocket socket;
    private final String session;

    /** @param profile an empty directory */
    Browser(Path profile) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "chromium",
                "--headless=new",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-first-run",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "about:blank"));
        if (System.getProperty("user.name").equals("root")) {
            command.add("--no-sandbox"); // Chromium does not start as root otherwise
        }
        chromium = ForkedCommand.of(command).start();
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
        send("Page.setLifecycleEventsEnabled", session, Map.of("enabled", true));
        send("Runtime.enable", session, Map.of());
        send("Log.enable", session, Map.of());
        send("Emulation.setFocusEmulationEnabled", session, Map.of("enabled", true));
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
            } else if (method.equals("Page.lifecycleEvent")
                    && json.at("/params/name").asText().equals("load")) {
                loaded.add(json.at("/params/loaderId").asText());
            } else if (method.equals("Runtime.exceptionThrown")
                    || (method.equals("Log.entryAdded")
                            && !json.at("/params/entry/url").asText().contains("/api/"))) {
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

    /**
     * Loads a new document, and waits for its load event. The console replaces its document only for single sign-on, so later scripts have a
     * body and a context. The blank page in between keeps a change of only the fragment from reusing the old document.
     */
    void open(String address) {
        load("about:blank");
        load(address);
    }

    /** Does not wait for the load event, which a page that forwards the browser never has. */
    JsonNode navigate(String address) {
        JsonNode navigation = send("Page.navigate", session, Map.of("url", address));
        if (navigation.has("errorText")) {
            throw new IllegalStateException(address + ": " + navigation.get("errorText"));
        }
        return navigation;
    }

    private void load(String address) {
        JsonNode navigation = navigate(address);
        await(address)
                .atMost(PATIENCE)
                .until(() -> loaded.contains(navigation.path("loaderId").asText()));
    }

    /** For a broker of the test that has issued its own certificate. */
    void acceptAnyCertificate() {
        send("Security.setIgnoreCertificateErrors", "", Map.of("ignore", true));
    }

    /** The text of the dialog in front, or else of the page. */
    String text() {
        return evaluate("(document.querySelector('dialog[open]') ?? document.body).innerText")
                .asText();
    }

    /** Presses the button in the row of a table that has a text. */
    void pressInRow(String text, String label) {
        act("""
                [...place.querySelectorAll('tr')].filter(row => [...row.cells].some(cell => cell.innerText.split('\\n')[0].trim() === %s))
                  .flatMap(row => [...row.querySelectorAll('button')]).filter(each => each.textContent === %s)""".formatted(quoted(text), quoted(label)), "found.click();");
    }

    /** Sends the second half of a double click to the button of a form, as soon as that is enabled. */
    void clickAgain() {
        act(
                "[...place.querySelectorAll('button.primary')]",
                "found.dispatchEvent(new MouseEvent('click', { detail: 2, bubbles: true, cancelable: true }));");
    }

    /** Waits until no dialog is open. */
    void awaitClosed() {
        awaitScript("return place === document.body;");
    }

    void resize(int width) {
        send(
                "Emulation.setDeviceMetricsOverride",
                session,
                Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
    }

    void downloadTo(Path folder) {
        send("Browser.setDownloadBehavior", "", Map.of("behavior", "allow", "downloadPath", folder.toString()));
    }

    /** Evaluates JavaScript in the page. */
    JsonNode evaluate(String script) {
        JsonNode result = send(
                "Runtime.evaluate",
                session,
                Map.of("expression", script, "awaitPromise", true, "returnByValue", true, "userGesture", true));
        if (result.has("exceptionDetails")) {
            throw new IllegalStateException(script + ": " + result.get("exceptionDetails"));
        }
        return result.get("result").path("value");
    }

    /** Waits until the page, or the dialog in front of it, shows a text. */
    void awaitText(String text) {
        awaitScript("return place.innerText.includes(%s);".formatted(quoted(text)));
    }

    /** Waits until all parts of the page have their content. */
    void awaitContent() {
        awaitScript("return !place.innerText.includes('Loading…');");
    }

    /** Presses the button or link with a label, as soon as it is visible and enabled. */
    void press(String label) {
        act(
                "[...place.querySelectorAll('button, a')].filter(each => each.textContent.trim() === %s)"
                        .formatted(quoted(label)),
                "found.click();");
    }

    /** Clicks the first element that matches a CSS selector, as soon as there is one. */
    void click(String selector) {
        act("[...place.querySelectorAll(%s)]".formatted(quoted(selector)), "found.click();");
    }

    /** Enters a value into the field with a label, as soon as there is one that accepts the value. */
    void enter(String label, String value) {
        String fields = """
            [...place.querySelectorAll('input, select, textarea')]
              .filter(each => (each.ariaLabel ?? each.labels[0]?.firstChild.textContent) === %s)""".formatted(quoted(label));
        act(fields, """
            found.value = %1$s;
            if (found.value !== %1$s) return false;
            found.dispatchEvent(new Event('input', { bubbles: true }));
            found.dispatchEvent(new Event('change', { bubbles: true }));""".formatted(quoted(value)));
    }

    /** Fills in the named fields of another site's form, and presses its button, as soon as the browser has arrived there. */
    void submitForeignForm(String buttonSelector, Map<String, String> fields) {
        awaitAcrossPages("""
            const button = document.querySelector(%s);
            if (!button || window.isSubmitted) return false;
            for (const [name, value] of Object.entries(%s)) button.form.elements[name].value = value;
            window.isSubmitted = true;
            setTimeout(() => button.click());
            return true;""".formatted(quoted(buttonSelector), JSON.valueToTree(fields)));
    }

    /** As {@link #awaitText}, while the browser follows redirects. */
    void awaitArrival(String text) {
        awaitAcrossPages("return document.body.innerText.includes(%s);".formatted(quoted(text)));
    }

    /** A script fails if its document is replaced meanwhile. */
    private void awaitAcrossPages(String body) {
        String script = "document.readyState === 'complete' && (() => { %s })()".formatted(body);
        await().atMost(PATIENCE)
                .pollInSameThread()
                .ignoreException(IllegalStateException.class)
                .untilAsserted(() -> assertHolds(script, body));
    }

    /** Finds an element and uses it in one script, so that the page cannot replace it in between. */
    private void act(String candidates, String action) {
        awaitScript("""
            const found = %s.find(each => !each.disabled && each.checkVisibility());
            if (!found) return false;
            %s
            return true;""".formatted(candidates, action));
    }

    /** Repeats a script until it returns true. It does not run while the page of the previous address is still shown. */
    private void awaitScript(String body) {
        String script = """
            (() => {
              if (document.body.dataset.address !== location.hash) return false;
              const place = document.querySelector('dialog[open]') ?? document.body;
              %s
            })()""".formatted(body);
        await().atMost(PATIENCE).pollInSameThread().untilAsserted(() -> assertHolds(script, body));
    }

    private void assertHolds(String script, String description) {
        assertThat(evaluate(script).asBoolean())
                .withFailMessage(
                        () -> description + "\nThe page shows: " + evaluate("document.body.innerText") + errors)
                .isTrue();
    }

    private static String quoted(String text) {
        return JSON.getNodeFactory().textNode(text).toString();
    }

    /** Exceptions, violations of the content security policy, and missing files. Failed API requests do not count: a refresh can overlap the deletion of its topic. */
    List<String> errors() {
        return new ArrayList<>(errors);
    }

    @Override
    public void close() {
        socket.abort();
        http.close();
        List<ProcessHandle> children = chromium.process().descendants().toList();
        chromium.process().destroy();
        chromium.result(PATIENCE);
        children.forEach(ProcessHandle::destroyForcibly); // they would write to the profile while it is deleted
    }
}
