#:package Hangfire.Core@1.8.25
#:package Hangfire.Redis.StackExchange@1.12.0
#:package Newtonsoft.Json@13.0.3
#:package StackExchange.Redis@3.4.35
#:property PublishAot=false
#:property NuGetAudit=false

// hangfire produce|work PORT DATABASE ARGUMENT: see run.py.
using Hangfire;
using Hangfire.Redis.StackExchange;
using StackExchange.Redis;

var redis = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{args[1]},abortConnect=false");
var options = new RedisStorageOptions
{
    Db = int.Parse(args[2]),
    InvisibilityTimeout = TimeSpan.FromSeconds(10),
    FetchTimeout = TimeSpan.FromSeconds(1),
};
GlobalConfiguration.Configuration.UseRedisStorage(redis, options);
if (args[0] == "work")
{
    Jobs.Output = TextWriter.Synchronized(new StreamWriter(args[3], append: true) { AutoFlush = true });
    using var server = new BackgroundJobServer(new BackgroundJobServerOptions { WorkerCount = 8 });
    await Task.Delay(Timeout.Infinite);
}

ThreadPool.SetMinThreads(32, 32);
Parallel.For(0, int.Parse(args[3]), new ParallelOptions { MaxDegreeOfParallelism = 8 }, Jobs.Add);

public static class Jobs
{
    public static TextWriter Output { get; set; } = TextWriter.Null;

    public static void Note(int number)
    {
        Thread.Sleep(10);
        Output.WriteLine(number);
    }

    public static void Add(int number)
    {
        while (true)
        {
            try
            {
                BackgroundJob.Enqueue(() => Note(number));
                return;
            }
            catch (BackgroundJobClientException error)
            {
                Console.Error.WriteLine(error.GetBaseException().Message);
                Thread.Sleep(200);
            }
        }
    }
}
