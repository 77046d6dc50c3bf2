<?php
require 'Symfony/Component/Messenger/autoload.php';
require 'Symfony/Component/EventDispatcher/autoload.php';

use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger\{Envelope, EventListener, Handler, MessageBus, Middleware, Transport, Worker};
use Symfony\Component\Messenger\Bridge\Amqp\Transport\{AmqpReceiver, Connection};

class PlainText implements Transport\Serialization\SerializerInterface {
    public function decode(array $encoded): Envelope { return new Envelope((object) $encoded); }
    public function encode(Envelope $envelope): array { return (array) $envelope->getMessage(); }
}

class UnreachableTransport implements Transport\Sender\SenderInterface {
    public function send(Envelope $envelope): Envelope { throw new RuntimeException('the failure transport is down'); }
}

function work(object $message): void {
    $line = "$message->body\n";
    if (str_contains(file_get_contents('done.txt'), $line)) return;
    if (!file_put_contents('done.txt', $line, FILE_APPEND)) throw new RuntimeException('the write has failed');
}

$chain = getenv('VARIANT') === 'fixed' ? [] : [new Middleware\RejectRedeliveredMessageMiddleware()];
$chain[] = new Middleware\HandleMessageMiddleware(new Handler\HandlersLocator(['*' => ['work']]));
$dispatcher = new EventDispatcher();
$dispatcher->addSubscriber(new EventListener\SendFailedMessageToFailureTransportListener(new UnreachableTransport()));
$receiver = new AmqpReceiver(Connection::fromDsn('amqp://localhost/%2f/' . getenv('QUEUE')), new PlainText());
$worker = new Worker(['tasks' => $receiver], new MessageBus($chain), $dispatcher);
$worker->run(['sleep' => 50_000]);
