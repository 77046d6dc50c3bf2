package com.shop;

import java.net.Socket;
import java.net.URI;
import java.net.http.*;

/** Each request names the line that mqlab must find for it. */
public class Shop {
    public static void main(String[] args) throws Exception {
        var out = new Socket("127.0.0.1", Integer.parseInt(args[0])).getOutputStream();
        out.write("@direct".getBytes());
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + args[0] + "/@" + "handed")).build();
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()); // @handed
    }
}
