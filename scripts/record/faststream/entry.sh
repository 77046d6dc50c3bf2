framework='FastStream 0.7.8 (Python)'
guide=https://github.com/ag2ai/faststream#writing-app-code
surprise='With a group, the default policy `ACK_FIRST` commits by a timer, which can fire before the result is published, and also commits a failed message. A group without a commit also starts at the end of the topic.'
broker=kafka
packages=(pip 'faststream[kafka,cli]==0.7.8')
command=(python3 -m faststream run consumer:app)
flags=(--create faststream-results)
