import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Command line of a benchmark: {@code MODE [--option [VALUE]]... [-- COMMAND...]}. */
record BenchmarkOptions(String mode, Map<String, String> values, List<String> command) {
    static BenchmarkOptions parse(String[] args) {
        Map<String, String> values = new HashMap<>();
        List<String> command = List.of();
        for (int i = 1; i < args.length; i++) {
            if (args[i].equals("--")) {
                command = List.of(args).subList(i + 1, args.length);
                break;
            }
            boolean hasValue = i + 1 < args.length && !args[i + 1].startsWith("--");
            values.put(args[i].substring(2), hasValue ? args[++i] : "");
        }
        return new BenchmarkOptions(args[0], values, command);
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    String text(String name, String defaultValue) {
        return values.getOrDefault(name, defaultValue);
    }

    int number(String name, int defaultValue) {
        return Integer.parseInt(text(name, Integer.toString(defaultValue)));
    }

    String bootstrap() {
        return text("bootstrap", "127.0.0.1:9092");
    }
}
