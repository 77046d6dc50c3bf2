import java.nio.channels.Selector;
import java.util.concurrent.*;
import java.util.concurrent.locks.LockSupport;

class Hour {
    static final long HOUR = 3600_000;

    interface Wait { void run() throws Exception; }

    static void measure(String name, Wait wait) throws Exception {
        long monotonic = System.nanoTime(), wall = System.currentTimeMillis();
        System.out.println("waiting");
        wait.run();
        System.out.println(name + " " + (System.nanoTime() - monotonic) / 1_000_000_000 + " " + (System.currentTimeMillis() - wall) / 1000);
    }

    public static void main(String[] arguments) throws Exception {
        var executor = Executors.newSingleThreadScheduledExecutor();
        var selector = Selector.open();
        measure("sleep", () -> Thread.sleep(HOUR));
        measure("wait", () -> { synchronized (executor) { executor.wait(HOUR); } });
        measure("parkNanos", () -> LockSupport.parkNanos(HOUR * 1_000_000));
        measure("parkUntil", () -> LockSupport.parkUntil(System.currentTimeMillis() + HOUR));
        measure("executor", () -> executor.schedule(() -> 0, 1, TimeUnit.HOURS).get());
        measure("selector", () -> selector.select(HOUR));
        executor.shutdown();
    }
}
