package io.millrace.storage.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A directory with its present names, and those that are certain to survive a crash. */
final class SimDirectory implements SimNode {
    private final Map<String, SimNode> durable;
    private final Map<String, SimNode> present;
    private final Comparator<String> names;
    private final List<Consumer<Map<String, SimNode>>> changes = new ArrayList<>();

    /** @param names tells which names are the same */
    SimDirectory(Comparator<String> names) {
        this.names = names;
        durable = new TreeMap<>(names);
        present = new TreeMap<>(names);
    }

    /** Returns an empty directory of the same file system. */
    SimDirectory newChild() {
        return new SimDirectory(names);
    }

    Map<String, SimNode> entries() {
        return present;
    }

    @Override
    public int size() {
        return present.values().stream().mapToInt(SimNode::size).sum();
    }

    @Nullable
    SimNode find(String name) {
        return present.get(name);
    }

    void add(String name, SimNode node) {
        change(entries -> entries.put(name, node));
    }

    void remove(String name) {
        change(entries -> entries.remove(name));
    }

    /** A move to another directory is durable at once, so that a crash leaves exactly one name. */
    void move(String from, SimDirectory target, String to) {
        SimNode node = present.get(from);
        if (node == null) {
            throw new IllegalStateException("no " + from);
        }
        if (!target.equals(this)) {
            remove(from);
            target.add(to, node);
            sync();
            target.sync();
            return;
        }
        change(entries -> {
            entries.remove(from);
            entries.put(to, node);
        });
    }

    private void change(Consumer<Map<String, SimNode>> change) {
        change.accept(present);
        changes.add(change);
    }

    void sync() {
        durable.clear();
        durable.putAll(present);
        changes.clear();
    }

    /** Keeps the first changes since the last sync, or any selection of them. */
    @Override
    public void crash(Random random) {
        boolean anySelection = random.nextInt(3) == 0;
        int kept = random.nextInt(3) == 0 ? changes.size() : random.nextInt(changes.size() + 1);
        for (int i = 0; i < changes.size(); i++) {
            if (anySelection ? random.nextBoolean() : i < kept) {
                changes.get(i).accept(durable);
            }
        }
        present.clear();
        present.putAll(durable);
        changes.clear();
        present.values().forEach(node -> node.crash(random));
    }

    @Override
    public void outliveProcess() {
        present.values().forEach(SimNode::outliveProcess);
    }
}
