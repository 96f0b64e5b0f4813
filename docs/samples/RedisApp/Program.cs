using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using RedisApp;
using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
var nodes = builder.Configuration.GetConnectionString("redis") ?? "127.0.0.1:6379,127.0.0.1:6380,127.0.0.1:6381,abortConnect=false";
var redis = await ConnectionMultiplexer.ConnectAsync(nodes);

builder.Services.AddStackExchangeRedisCache(options => options.Configuration = nodes);
builder.Services.AddHybridCache();
builder.Services.AddSignalR().AddStackExchangeRedis(nodes);
builder.Services.AddDataProtection().SetApplicationName("sample").PersistKeysToStackExchangeRedis(redis, "data-protection-keys");

var app = builder.Build();
var protector = app.Services.GetDataProtector("sample");

app.MapGet("/visits", () => redis.GetDatabase().StringIncrementAsync("visits"));
app.MapGet("/prices/{item}", (string item, HybridCache cache, CancellationToken cancel) =>
    cache.GetOrCreateAsync(item, _ => ValueTask.FromResult(Random.Shared.Next(1_000_000)), cancellationToken: cancel));
app.MapGet("/protect/{text}", (string text) => protector.Protect(text));
app.MapGet("/unprotect/{secret}", (string secret) => protector.Unprotect(secret));
app.MapGet("/say/{text}", (string text, IHubContext<Chat> chat, CancellationToken cancel) => chat.Clients.All.SendAsync("said", text, cancel));
app.MapHub<Chat>("/chat");

await app.RunAsync();
