package io.millrace.cli.apply.plan;

import io.millrace.api.connector.SecretText;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.cli.apply.plan.Resources.ConnectorSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.config.types.Password;

/** Plans the changes of connectors. Workers show a secret as {@code [hidden]}, and keep it if a change has that text in its place. */
record ConnectorPlanner(PlanDraft draft) {
    void plan() {
        draft.wanted.connectors().forEach((name, wanted) -> plan(ResourceId.ofConnector(name, wanted), wanted));
        for (ResourceId id : draft.surplusConnectors()) {
            String workers = requireWorkers(
                    id,
                    Objects.requireNonNull(draft.present.connectors().get(id.connector()))
                            .workers());
            draft.add(
                    Change.Action.DELETE,
                    id,
                    "",
                    id.section() == Section.TABLES
                            ? "its writer and its entry in the catalogue"
                            : "its configuration and passwords",
                    new ChangeRequest.DeleteConnector(workers));
        }
    }

    private void plan(ResourceId id, ConnectorSpec wanted) {
        ConnectorSpec present = draft.present.connectors().get(id.connector());
        if (present != null && id.section() == Section.TABLES && !SubmittedTable.isTable(present.config())) {
            draft.problem(id, "The connector " + id.connector() + " exists, and is no table. Choose another name.");
            return;
        }
        if (present != null && wanted.workers().isPresent() && !wanted.workers().equals(present.workers())) {
            draft.problem(
                    id,
                    "It runs on the workers " + present.workers().orElseThrow()
                            + ", and cannot move. Correct the file.");
            return;
        }
        Map<String, String> shown = present == null ? Map.of() : present.config();
        Map<String, String> comparable = new TreeMap<>(wanted.config());
        String whyUncompared = draft.cluster.connectors().uncompared().get(id.connector());
        List<String> uncompared = new ArrayList<>();
        new TreeMap<>(wanted.config()).forEach((key, value) -> {
            String old = shown.getOrDefault(key, "");
            if (value.equals(Password.HIDDEN) && SecretText.isSecretKey(key) && SecretText.hasReference(old)) {
                comparable.put(key, old); // workers keep such a value, although they show it
            } else if (whyUncompared != null && !value.equals(old) && mayHide(key, old, value)) {
                comparable.put(key, old);
                uncompared.add(key);
            } else if (value.contains(Password.HIDDEN) && !value.equals(old)) {
                draft.problem(
                        id,
                        key + " contains " + Password.HIDDEN
                                + ", which stands for a secret only in an unchanged value of an existing connector. Write the value, or a reference such as ${file:PATH:KEY}.");
            }
        });
        SettingDiff<String> diff = SettingDiff.of(shown, comparable);
        if (!diff.isEmpty()) {
            String workers = requireWorkers(id, present == null ? wanted.workers() : present.workers());
            draft.add(
                    present == null ? Change.Action.CREATE : Change.Action.ALTER,
                    id,
                    present == null ? "" : String.join(", ", diff.keys()),
                    "",
                    new ChangeRequest.PutConnector(workers, wanted.config()));
            return;
        }
        String problem = draft.cluster.connectors().problems().get(id.connector());
        if (problem != null) {
            draft.warn(id, "It matches the file, but does not work " + problem);
        }
        if (present != null && !uncompared.isEmpty()) {
            String keys = String.join(", ", uncompared);
            draft.addUncompared(
                    id,
                    keys,
                    "The workers hide " + keys + ", which may differ from the file. " + whyUncompared,
                    new ChangeRequest.PutConnector(present.workers().orElseThrow(), wanted.config()));
        }
    }

    /** Workers never hide a value that has only references. */
    private static boolean mayHide(String key, String shown, String value) {
        return shown.contains(Password.HIDDEN)
                && SecretText.hide(key, value, true).equals(Password.HIDDEN);
    }

    private String requireWorkers(ResourceId id, Optional<String> named) {
        List<String> running = draft.cluster.workers().stream()
                .filter(named.map(Predicate::<String>isEqual).orElse(_ -> true))
                .toList();
        if (running.size() == 1) {
            return running.getFirst();
        }
        if (!draft.cluster.unsupported().containsKey(Section.CONNECTORS)) {
            draft.problem(
                    id,
                    running.isEmpty()
                            ? "No worker "
                                    + named.map(group -> "of the group " + group + ' ')
                                            .orElse("") + "is running. Start one with 'millrace connect'."
                            : "There are several groups of workers: " + String.join(", ", running)
                                    + ". Choose one with the field 'workers'.");
        }
        return "";
    }
}
