import java.util.Locale;

/** Result of a measurement, printed as one line of JSON. */
final class BenchmarkResult {
    private final StringBuilder json = new StringBuilder("{");

    BenchmarkResult(String mode, BenchmarkOptions options) {
        put("mode", mode);
        if (options.has("label")) {
            put("label", options.text("label", ""));
        }
    }

    BenchmarkResult put(String name, Object value) {
        if (json.length() > 1) {
            json.append(", ");
        }
        json.append('"').append(name).append("\": ");
        switch (value) {
            case String text -> json.append('"').append(text).append('"');
            case Double number -> json.append(String.format(Locale.ROOT, "%.2f", number));
            default -> json.append(value);
        }
        return this;
    }

    void print() {
        System.out.println(json.append('}'));
    }
}
