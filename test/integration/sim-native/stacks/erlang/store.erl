-module(store).
-export([main/1]).

main([ClientPort, Peer, Primary | _]) ->
    listen(address(Peer), 2, fun serve_peer/1),
    listen(address("127.0.0.1:" ++ ClientPort), http_bin, fun(S) -> serve_client(S, address(Primary), none) end),
    timer:sleep(infinity).

address(Text) ->
    [Host, Port] = string:split(Text, ":"),
    {ok, Ip} = inet:parse_address(Host),
    {Ip, list_to_integer(Port)}.

listen({Ip, Port}, Packet, Serve) ->
    {ok, Listener} = gen_tcp:listen(Port, [binary, {ip, Ip}, {packet, Packet}, {active, false}, {reuseaddr, true}]),
    spawn(fun() -> accept(Listener, Serve) end).

accept(Listener, Serve) ->
    Accepted = gen_tcp:accept(Listener),
    spawn(fun() -> accept(Listener, Serve) end),
    [Serve(Socket) || {ok, Socket} <- [Accepted]].

serve_peer(Socket) ->
    [gen_tcp:send(Socket, perform(string:split(Request, "="))) || {ok, Request} <- [gen_tcp:recv(Socket, 0)]].

perform([Key, Value]) ->
    New = pid_to_list(self()),
    ok = file:write_file(New, Value),
    ok = file:rename(New, Key),
    Value;
perform([Key]) ->
    case file:read_file(Key) of
        {ok, Value} -> Value;
        {error, enoent} -> <<"null">>
    end.

serve_client(Socket, Primary, Request) ->
    case gen_tcp:recv(Socket, 0) of
        {ok, {http_request, _, {abs_path, <<"/", Path/binary>>}, _}} -> serve_client(Socket, Primary, Path);
        {ok, http_eoh} -> gen_tcp:send(Socket, forward(Primary, Request));
        {ok, _} -> serve_client(Socket, Primary, Request);
        {error, _} -> ok
    end.

forward({Ip, Port}, Request) ->
    try
        {ok, Socket} = gen_tcp:connect(Ip, Port, [binary, {packet, 2}, {active, false}], 500),
        ok = gen_tcp:send(Socket, Request),
        {ok, Value} = gen_tcp:recv(Socket, 0, 500),
        response("200 OK", Value)
    catch
        error:{badmatch, {error, Reason}} -> response("500 Error", atom_to_binary(Reason))
    end.

response(Status, Body) ->
    io_lib:format("HTTP/1.1 ~s\r\nconnection: close\r\ncontent-length: ~b\r\n\r\n~s", [Status, byte_size(Body), Body]).
