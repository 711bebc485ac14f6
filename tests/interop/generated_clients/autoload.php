<?php
// Loads Debian's Guzzle and the client in ./holdfast-client, in place of Composer.
require 'GuzzleHttp/autoload.php';
spl_autoload_register(function (string $class): void {
    $prefix = 'OpenAPI\\Client\\';
    if (str_starts_with($class, $prefix)) {
        require 'holdfast-client/lib/' . strtr(substr($class, strlen($prefix)), '\\', '/') . '.php';
    }
});

// The arguments of each program are the server's URL and a token, which may be empty.
function configuration(): OpenAPI\Client\Configuration
{
    global $argv;
    return (new OpenAPI\Client\Configuration())->setHost($argv[1])->setAccessToken($argv[2]);
}
