<?php
// Runs the worker of `artisan queue:work` without an application, or adds a job if there is an argument.
foreach (['Queue', 'Redis', 'Events', 'Bus'] as $package) require "Illuminate/$package/autoload.php";

use Illuminate\Contracts\Debug\ExceptionHandler;
use Illuminate\Events\Dispatcher;
use Illuminate\Queue\{Capsule, Events\JobFailed, Worker, WorkerOptions};
use Illuminate\Redis\RedisManager;

class Work {
    public function fire($job, string $key): void {
        if (file_put_contents("done/$key", '') === false) throw new RuntimeException("cannot write done/$key");
        $job->delete();
    }
}

class PrintErrors implements ExceptionHandler {
    public function report(Throwable $e) { error_log($e->getMessage()); }
    public function shouldReport(Throwable $e) { return true; }
    public function render($request, Throwable $e) {}
    public function renderForConsole($output, Throwable $e) {}
}

$queue = new Capsule\Manager();
$app = $queue->getContainer();
$redis = $app->instance('redis', new RedisManager($app, 'phpredis', ['default' => ['host' => '127.0.0.1', 'port' => 6379]]));
$events = $app->instance(Illuminate\Contracts\Events\Dispatcher::class, new Dispatcher($app));
$queue->addConnection(['driver' => 'redis', 'connection' => 'default', 'queue' => 'default', 'retry_after' => 90]);
if ($argc > 1) {
    $queue->getConnection()->push(Work::class, $argv[1]);
    exit;
}

// This list stands for the table failed_jobs of an application.
$events->listen(JobFailed::class, fn ($event) => $redis->rpush('failed_jobs', $event->job->getRawBody()));
$options = new WorkerOptions(maxTries: getenv('VARIANT') === 'fixed' ? 3 : 1);
exit((new Worker($queue->getQueueManager(), $events, new PrintErrors(), fn () => false))->daemon('default', 'default', $options));
